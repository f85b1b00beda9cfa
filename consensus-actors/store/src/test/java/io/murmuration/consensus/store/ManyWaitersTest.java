package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.barrier.BarrierCommand;
import io.murmuration.consensus.barrier.BarrierMessages;
import io.murmuration.consensus.barrier.PartyState;
import io.murmuration.consensus.lock.DeadlockQuery;
import io.murmuration.consensus.lock.LockMessages;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a waiter costs the store, in its units of effort, with few and with ten times as many. */
class ManyWaitersTest {

    private static final int FEW = 100;

    private static void assertNoFasterGrowth(IntToLongFunction effort) {
        assertThat(effort.applyAsLong(10 * FEW)).isLessThan(15 * effort.applyAsLong(FEW));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writersQueueAndTakeTurns(boolean inTree) {
        assertNoFasterGrowth(writers -> {
            Store store = new Store(session -> true);
            LockSpace space = inTree ? LockSpace.TREES : LockSpace.LOCKS;
            for (int i = 0; i < writers; i++) {
                Bytes owner = Bytes.of("o" + i);
                Acquire request = inTree
                        ? Acquire.tree("a/b", LockMode.EXCLUSIVE, 1, owner)
                        : Acquire.all(List.of("a/b"), 1, owner);
                apply(store, LockMessages.encode(request));
            }
            for (int i = 0; i < writers; i++) {
                Release release = new Release(space, "a/b", 1, Bytes.of("o" + i), 0);
                LockMessages.decode(apply(store, LockMessages.encode(release)));
            }
            return store.effort();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachWriterAsksForADeadlock(boolean inTree) {
        assertNoFasterGrowth(writers -> {
            Store store = new Store(session -> true);
            for (int i = 0; i < writers; i++) {
                Bytes owner = Bytes.of("o" + i);
                apply(store, LockMessages.encode(Acquire.all(List.of("order/" + i), 1, owner)));
                Acquire request = inTree
                        ? Acquire.tree("a/b", LockMode.EXCLUSIVE, 1, owner)
                        : Acquire.all(List.of("a/b"), 1, owner);
                apply(store, LockMessages.encode(request));
                byte[] query = new DeadlockQuery(1, owner, 0, Long.MAX_VALUE, List.of()).encode();
                assertThat(DeadlockQuery.decode(store.query(ByteBuffer.wrap(query)))
                                .deadlocks())
                        .isEmpty();
            }
            return store.effort();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readersOfATreeWaitForTheWritersOfItsLeaves(boolean backwards) {
        assertNoFasterGrowth(each -> {
            Store store = new Store(session -> true);
            for (int i = 0; i < each; i++) {
                apply(store, LockMessages.encode(Acquire.tree("a/" + i, LockMode.EXCLUSIVE, 1, Bytes.of("w" + i))));
            }
            for (int i = 0; i < each; i++) {
                apply(store, LockMessages.encode(Acquire.tree("a", LockMode.SHARED, 1, Bytes.of("r" + i))));
            }
            for (int i = 0; i < each; i++) {
                int leaf = backwards ? each - 1 - i : i;
                apply(
                        store,
                        LockMessages.encode(new Release(LockSpace.TREES, "a/" + leaf, 1, Bytes.of("w" + leaf), 0)));
            }
            return store.effort();
        });
    }

    /** Those that leave in their order or against it; the next group arrives meanwhile. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partiesArriveAtABarrierAndLeave(boolean backwards) {
        assertNoFasterGrowth(parties -> {
            Store store = new Store(session -> true);
            BarrierCommand arrive = new BarrierCommand.Arrive("b", true, parties, 1, "node");
            for (int i = 1; i <= parties; i++) {
                assertThat(run(store, arrive)).isEqualTo(i < parties ? PartyState.WAITING : PartyState.INSIDE);
            }
            for (int i = 1; i <= parties; i++) {
                assertThat(run(store, arrive)).isEqualTo(i < parties ? PartyState.WAITING : PartyState.INSIDE);
                assertThat(run(store, new BarrierCommand.Leave("b", 1, backwards ? parties + 1 - i : i)))
                        .isEqualTo(i < parties ? PartyState.LEAVING : PartyState.GONE);
            }
            return store.effort();
        });
    }

    private static PartyState run(Store store, BarrierCommand command) {
        return BarrierMessages.decodeAnswer(apply(store, BarrierMessages.encode(command)))
                .state();
    }

    private static byte[] apply(Store store, byte[] command) {
        return store.apply(Stores.AT, ByteBuffer.wrap(command));
    }
}
