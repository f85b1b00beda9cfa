package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.barrier.BarrierCommand;
import io.murmuration.consensus.barrier.Party;
import io.murmuration.consensus.barrier.PartyState;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The parties that truly went on at a barrier, and what clients know of it. */
final class BarrierOracle implements RecipeOracle {

    private final StackCluster cluster;
    private final Map<Bytes, BarrierCommand> asked = new HashMap<>();

    /** Numbers of the parties whose group was complete. */
    private final Set<Long> complete = new TreeSet<>();

    BarrierOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    /** Called before a client sends this command, possibly several times. */
    void asks(BarrierCommand command, byte[] encoded) {
        asked.put(Bytes.copyOf(encoded), command);
    }

    @Override
    public void applied(byte[] encoded, byte[] answer, @Nullable Changed made) {
        if (made == null || !(asked.get(Bytes.wrap(encoded)) instanceof BarrierCommand.Arrive arrive)) {
            return;
        }
        int others = 0;
        for (Change change : made.changes()) {
            if (Party.isOurs(change.entry().key())) {
                boolean inside = !change.isDelete() && Party.of(change.entry()).state() == PartyState.INSIDE;
                if (change.isDelete() || inside) {
                    complete.add(Party.numberOf(change.entry().key()));
                    others++;
                }
            }
        }
        if (others > 0) {
            int parties = others + (arrive.isDouble() ? 0 : 1);
            complete.add(made.revision());
            Invariant.BARRIERS.require(
                    parties == arrive.parties(),
                    () -> parties + " parties went on at revision " + made.revision() + ": " + arrive);
        }
    }

    @Override
    public void changed(@Nullable Changed made) {
        if (made != null
                && made.changes().stream()
                        .anyMatch(change -> !change.isDelete()
                                && Party.isOurs(change.entry().key())
                                && Party.of(change.entry()).state() == PartyState.BROKEN)) {
            cluster.tally().add(Count.BARRIERS_BROKEN);
        }
    }

    /** Called when a client was told that all parties have arrived. */
    void arrived(long party) {
        Invariant.BARRIERS.require(complete.contains(party), () -> "party " + party + " went on before all arrived");
        cluster.tally().add(Count.PARTIES_ARRIVED);
    }

    /** Called when a party of a single barrier has given up. */
    void late(long party) {
        Invariant.BARRIERS.require(
                !complete.contains(party), () -> "party " + party + " was told to be late, and others went on with it");
        cluster.tally().add(Count.PARTIES_LATE);
    }
}
