package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Compare.Relation;
import io.murmuration.consensus.api.Compare.Target;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.config.PublishCommand;
import io.murmuration.consensus.format.FormatList;
import io.murmuration.consensus.lock.AcquireCommand;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.lock.ProclaimCommand;
import io.murmuration.consensus.lock.ReleaseCommand;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodeRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks the bytes of the store's commands, as the log has them, and of its snapshots. */
class StoreFormatsTest {

    private static final Bytes OWNER = Bytes.of("owner");

    private final Store store = Stores.fresh();
    private final FormatList list = FormatList.stored("store");

    @TestFactory
    Stream<DynamicTest> commandsAreStoredAsReleasedVersionsDo() {
        command("transaction", StoreCodec.TXN, transaction(), StoreCodec::encode, TxnCommand::txn);
        Op.Put put = new Op.Put(Bytes.of("key"), Bytes.of("value"), 5, true);
        command("put", StoreCodec.PUT, Txn.of(put), StoreCodec::encode, in -> Txn.of(in.put()));
        command(
                "compaction",
                StoreCodec.COMPACT,
                7L,
                StoreCodec::encodeCompact,
                in -> new CompactCommand(in, store.keys()).revision());
        Bounds bounds = new Bounds(1 << 30, 1 << 20);
        command(
                "bounds",
                StoreCodec.BOUNDS,
                bounds,
                StoreCodec::encodeBounds,
                in -> new BoundsCommand(in, store.keys()).bounds());
        Bytes claimed = Bytes.of("/_claims/name");
        Txn claim = new Txn(
                List.of(Compare.absent(claimed)),
                List.of(new Op.Put(claimed, Bytes.of("mine"), 0, false)),
                List.of(Op.Range.of(claimed)));
        command(
                "claim",
                StoreCodec.CLAIM,
                claim,
                txn -> StoreCodec.encodeClaim(Bytes.of("name"), Bytes.of("mine")),
                ClaimCommand::txn);
        commandsForLocks();
        commandsForEtcd();
        formatsOfTheTree();
        ConfigEdit[] edits = {
            ConfigEdit.set("set", "content"), ConfigEdit.remove("removed").expecting(3), ConfigEdit.restore("back", 2)
        };
        command(
                "publication",
                ConfigCodec.PUBLISH,
                Publication.by("änn", edits),
                ConfigCodec::encode,
                in -> new PublishCommand(in, store.recipeKeys()).publication());
        return list.format("snapshot", facts(filled()), value -> bytes(filled()), bytes -> facts(restored(bytes)))
                .tests();
    }

    private void commandsForLocks() {
        requests()
                .forEach(request -> command(
                        "request for " + request.names(),
                        LockMessages.ACQUIRE,
                        request,
                        LockMessages::encode,
                        in -> new AcquireCommand(in, store.locks()).request()));
        command(
                "request in a tree",
                LockMessages.ACQUIRE_IN_TREE,
                Acquire.tree("tenant/7", LockMode.SHARED, 5, OWNER),
                LockMessages::encode,
                in -> new AcquireCommand(in, store.locks()).request());
        Release release = new Release(LockSpace.LOCKS, "lock", 5, OWNER, 6);
        command(
                "release",
                LockMessages.RELEASE,
                release,
                LockMessages::encode,
                in -> new ReleaseCommand(in, store.locks()).request());
        Proclaim proclaim = new Proclaim("election", 5, OWNER, 6, Bytes.of("shown"));
        command(
                "proclamation",
                LockMessages.PROCLAIM,
                proclaim,
                LockMessages::encode,
                in -> new ProclaimCommand(in, store.locks()).request());
    }

    private void commandsForEtcd() {
        KeyRange prefix = KeyRange.prefix(Bytes.of("a"));
        List<EtcdStep> reads = new ArrayList<>(List.of(EtcdStep.Select.of(prefix)));
        for (EtcdStep.Order order : EtcdStep.Order.values()) {
            reads.add(new EtcdStep.Select(Op.Range.of(prefix), order, new EtcdStep.Filter(1, 2, 3, 4)));
        }
        EtcdStep step = new EtcdStep.If(
                List.of(Compare.absent(Bytes.of("key"))),
                List.of(
                        new EtcdStep.Put(new Op.Put(Bytes.of("key"), Bytes.EMPTY, 5, true), true, false),
                        new EtcdStep.Delete(new Op.Delete(prefix, true))),
                List.of(new EtcdStep.If(List.of(), reads, List.of())));
        command("step", StoreFormat.STEP, step, EtcdStepCodec::encode, EtcdStepCodec::read);
        command(
                "compaction, once",
                StoreCodec.COMPACT_ONCE,
                7L,
                StoreCodec::encodeCompactOnce,
                in -> new CompactOnceCommand(in, store.keys()).revision());
        command(
                "first revision",
                StoreCodec.BEGIN,
                new BeginCommand(store.keys()),
                same -> StoreCodec.encodeBegin(),
                in -> new BeginCommand(in, store.keys()));
    }

    private void formatsOfTheTree() {
        Identity ann = new Identity(Identity.DIGEST, "ann:hash");
        AccessList acl = new AccessList(List.of(new AccessList.Entry(AccessList.READ, ann)));
        List<ZnodeOp> ops = new ArrayList<>();
        for (ZnodeOp.Kind kind : List.of(ZnodeOp.Kind.PERSISTENT, ZnodeOp.Kind.EPHEMERAL, ZnodeOp.Kind.CONTAINER)) {
            ops.add(new ZnodeOp.Create("/ä", Bytes.of("data"), acl, kind, kind == ZnodeOp.Kind.EPHEMERAL));
        }
        ops.addAll(List.of(
                new ZnodeOp.Delete("/b", 1),
                new ZnodeOp.SetData("/c", null, 2),
                new ZnodeOp.SetAcl("/d", AccessList.OPEN, 3),
                new ZnodeOp.Check("/e", -1),
                new ZnodeOp.Invalid(ZnodeError.NO_AUTH)));
        ZnodeRequest attach = new ZnodeRequest.Attach(5, 6, true, Bytes.of("hash".repeat(8)));
        command("session of the tree", 30, attach, ZnodeCodec::encode, ZnodeCodec::read);
        ZnodeRequest write = new ZnodeRequest.Write(5, 6, List.of(ann), ops);
        command("write to the tree", 30, write, ZnodeCodec::encode, ZnodeCodec::read);
        ZnodeRequest allow = new ZnodeRequest.Allow(300_000);
        command("time-out of the tree", 30, allow, ZnodeCodec::encode, ZnodeCodec::read);
        Znode znode = new Znode(1, 2, new Znode.Data(3, 4, 5, 6), new Znode.Children(7, 9, 8), 10, acl, 0, true);
        list.format(
                "znode",
                znode,
                each -> each.encode().toArray(),
                bytes -> Znode.of(new KeyValue(OWNER, Bytes.wrap(bytes), 1, 1, 1, 0)));
    }

    /** Adds a command, whose first two bytes are its kind and format version. */
    private <T> void command(String name, int kind, T value, Function<T, byte[]> write, Function<Input, T> read) {
        list.format(name, value, write::apply, bytes -> read.apply(body(kind, bytes)));
    }

    static Input body(int kind, byte[] bytes) {
        Input input = new Input(ByteBuffer.wrap(bytes));
        Input.check(StoreFormat.number(input) == kind, "the kind must be " + kind);
        return input;
    }

    /** Returns a transaction with all kinds of guards and operations. */
    private static Txn transaction() {
        KeyRange prefix = KeyRange.prefix(Bytes.of("a"));
        List<Compare> guards = new ArrayList<>();
        long number = 0;
        for (Target target :
                List.of(Target.VERSION, Target.CREATE_REVISION, Target.MOD_REVISION, Target.VALUE, Target.SESSION)) {
            for (Relation relation : Relation.values()) {
                guards.add(new Compare(prefix, target, relation, number, Bytes.of("b")));
            }
            number++;
        }
        guards.add(Compare.holds("lock", 9));
        guards.add(Compare.leads("election", 10));
        KeyRange endless = new KeyRange(Bytes.of("x"), null);
        return new Txn(
                guards,
                List.of(
                        new Op.Put(Bytes.of("put"), Bytes.of("1"), 5, true),
                        new Op.PutSequential(Bytes.of("queue/"), Bytes.of("2"), 6),
                        new Op.Delete(KeyRange.single(Bytes.of("one")), true),
                        new Op.Range(endless, 4, 100, true, false, true)),
                List.of(new Op.Range(KeyRange.prefix(Bytes.of("p")), 0, 0, false, true, false)));
    }

    private static List<Acquire> requests() {
        return List.of(
                Acquire.all(List.of("left", "right"), 5, OWNER).from("alpha").delayedBy(7),
                Acquire.shared("table", 5, OWNER).atOnce(),
                Acquire.permits("pool", 2, 5, 5, OWNER).heldFor(8),
                Acquire.candidate("scheduler", 3, Bytes.of("shown"), 5, OWNER));
    }

    /** Returns a store with a partly compacted history. */
    private static Store filled() {
        Store store = Stores.fresh(new Bounds(1 << 20, 1 << 16));
        Stores.put(store, "unchanged", "1");
        Stores.put(store, "changed", "1");
        Stores.put(store, "deleted", "1");
        Stores.apply(store, new Op.PutSequential(Bytes.of("queue/"), Bytes.of("1"), 5));
        Stores.compact(store, 4);
        Stores.put(store, "changed", "2");
        Stores.apply(store, Stores.delete("deleted"));
        Stores.put(store, "changed", "3");
        return store;
    }

    private static byte[] bytes(Store store) {
        return StoreModelTest.joined(Stores.drain(store.freeze()));
    }

    private static Store restored(byte[] content) {
        return Stores.restored(List.of(content), Bounds.INITIAL);
    }

    private static List<String> facts(Store store) {
        List<String> facts = new ArrayList<>(List.of(Stores.status(store).toString()));
        for (long revision = store.compactedBelow(); revision <= store.revision(); revision++) {
            Op.Range all = Op.Range.of(KeyRange.ALL).atRevision(revision);
            facts.add(revision + ": " + Stores.find(store, all).entries());
        }
        // The counter continues: numbers are never reused.
        facts.add(Stores.apply(store, new Op.PutSequential(Bytes.of("queue/"), Bytes.EMPTY, 0))
                .toString());
        return facts;
    }
}
