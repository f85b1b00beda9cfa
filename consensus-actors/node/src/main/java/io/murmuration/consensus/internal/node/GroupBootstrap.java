package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.store.StoreCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The replica that bootstraps an application's group: the store names it once, permanently. The
 * others join it, and are promoted as in every group. So no group is created twice, whichever nodes
 * join and leave, and a founder that has lost its log does not create the group again.
 *
 * @param founder its replica id
 * @param begun whether its log was created
 */
public record GroupBootstrap(long founder, boolean begun) {

    /** A replica with this bootstrap joins the group, and never founds it. */
    static final GroupBootstrap JOINS = new GroupBootstrap(0, true);

    /** Returns the founder. If there is none, this replica becomes the founder. */
    static CompletionStage<GroupBootstrap> decide(GroupClient store, String group, long self) {
        return claim(store, StoreCodec.GROUP_FOUNDER + group, self)
                .thenCompose(founder -> begunBy(store, group).thenApply(by -> new GroupBootstrap(founder, by != 0)));
    }

    /** Returns how the keys begin that name the founders. The name of the group follows. */
    static Bytes founders() {
        return StoreCodec.claimKey(Bytes.of(StoreCodec.GROUP_FOUNDER));
    }

    static String groupOf(Bytes founderKey) {
        int start = founders().size();
        return new String(founderKey.toArray(), start, founderKey.size() - start, StandardCharsets.UTF_8);
    }

    /** Returns the names of all groups that a node has ever run. */
    public static CompletionStage<List<String>> founded(Kv store) {
        return store.find(Op.Range.of(KeyRange.prefix(founders())), ReadMode.LINEARIZABLE)
                .thenApply(found -> found.entries().stream()
                        .map(each -> groupOf(each.key()))
                        .toList());
    }

    /** Records that the founder's log was created. */
    static CompletionStage<Long> begun(GroupClient store, String group, long self) {
        return claim(store, StoreCodec.GROUP_BEGUN + group, self);
    }

    private static CompletionStage<Long> claim(GroupClient store, String name, long self) {
        Supplier<byte[]> claim = () -> StoreCodec.encodeClaim(Bytes.of(name), Bytes.of(Long.toHexString(self)));
        return store.command(claim, answer -> holderIn(StoreCodec.decodeTxnResult(answer), self))
                .exceptionallyCompose(failure -> {
                    if (GroupClient.causeOf(failure) instanceof CoordinationException refused
                            && refused.reason() == Reason.QUOTA) {
                        // A store on a full disk opens no session. A claim may be repeated.
                        return store.send(
                                claim,
                                (core, command, deadline, now) -> core.command(0, command, deadline, now),
                                done -> holderIn(StoreCodec.decodeTxnResult(done.body()), self));
                    }
                    return CompletableFuture.failedStage(failure);
                });
    }

    private static long holderIn(TxnResult result, long self) {
        if (result.succeeded()) {
            return self;
        }
        OpResult.Found found = (OpResult.Found) result.results().get(0);
        return Long.parseUnsignedLong(found.entries().get(0).value().utf8(), 16);
    }

    static CompletionStage<Boolean> isBegunByOther(GroupClient store, String group, long self) {
        return begunBy(store, group).thenApply(founder -> founder != 0 && founder != self);
    }

    /** Returns the founder if its log was created; else 0. */
    private static CompletionStage<Long> begunBy(GroupClient store, String group) {
        return new Kv(store)
                .get(StoreCodec.claimKey(Bytes.of(StoreCodec.GROUP_BEGUN + group))
                        .utf8())
                .thenApply(found -> found.map(
                                key -> Long.parseUnsignedLong(key.value().utf8(), 16))
                        .orElse(0L));
    }
}
