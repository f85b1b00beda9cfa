package io.murmuration.consensus.wire;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.LogAccount;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.LogExtent;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.ReplicaReport;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.exchange.SeenMembers.SeenMember;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionOwner;
import java.time.Duration;
import java.util.List;

/** Fixed packets, some of each kind. New kinds and fields get packets of their own. */
final class SamplePackets {

    private static final byte[] BYTES = {5, 0, -1};
    private static final SeenMembers MEMBERS =
            new SeenMembers(2, List.of(new SeenMember("bêta", "dead"), new SeenMember("alpha", "alive")));
    private static final SnapshotMeta SNAPSHOT = new SnapshotMeta(
            7,
            4,
            new Configuration(ReplicaSet.of(1, 2), ReplicaSet.of(2, 3), ReplicaSet.of(-5), ReplicaSet.of(3), true));
    private static final ReplicaAddress FIRST = new ReplicaAddress(1, "alpha", "127.0.0.1:7100", 1);
    private static final ReplicaAddress SECOND = new ReplicaAddress(2, "bêta", "[::1]:7101", 2);
    private static final KeyValue ENTRY = new KeyValue(Bytes.of("key"), Bytes.of("value"), 3, 4, 2, 5);

    private SamplePackets() {}

    static List<RaftMessage> messages() {
        List<Entry> entries = List.of(
                new Entry(4, 8, EntryType.NORMAL, BYTES),
                new Entry(5, 9, EntryType.CONFIGURATION, new byte[0]),
                new Entry(5, 10, EntryType.NORMAL, new byte[] {3}));
        return List.of(
                new RaftMessage.AppendEntries(1, 2, 5, 7, 4, entries, 6),
                new RaftMessage.AppendReply(1, 2, 5, 7, true, 6, 4),
                new RaftMessage.Heartbeat(1, 2, 5, 6, 9, 1_000),
                new RaftMessage.HeartbeatReply(1, 2, 5, 9),
                new RaftMessage.HeartbeatReply(1, 2, 5, 9, 20_000_000, 0),
                new RaftMessage.RequestVote(1, 2, 5, 7, 4, true, false),
                new RaftMessage.RequestVote(1, 2, 5, 7, 4, false, true),
                new RaftMessage.VoteReply(1, 2, 5, true, false, 6, 4),
                new RaftMessage.VoteReply(1, 2, 5, false, true, 6, 4),
                new RaftMessage.InstallSnapshot(1, 2, 5, SNAPSHOT),
                new RaftMessage.SnapshotChunk(1, 2, 5, SNAPSHOT, 64, 100, BYTES),
                new RaftMessage.SnapshotChunkReply(1, 2, 5, 7, 67),
                new RaftMessage.TimeoutNow(1, 2, 5),
                new RaftMessage.ReadIndex(1, 2, 9),
                new RaftMessage.ReadIndexReply(1, 2, 5, 7, 9),
                new RaftMessage.Propose(1, 2, List.of(new Entry(0, 0, EntryType.NORMAL, BYTES))),
                new RaftMessage.TransferLeadership(1, 2, 5, 3));
    }

    static List<Request> requests() {
        KeyRange prefix = KeyRange.prefix(Bytes.of("a/"));
        return List.of(
                new Request.Command(1, 2, 3, 4, BYTES),
                new Request.OpenSession(1, 2, 30_000, true),
                new Request.OpenSession(1, 2, 30_000, false, new SessionOwner(3, true)),
                new Request.CloseSession(1, 2),
                new Request.KeepAlive(1, new long[] {2, -3}),
                new Request.Query(1, ReadMode.LINEARIZABLE, BYTES),
                new Request.Query(1, ReadMode.LEASE, BYTES),
                new Request.Query(1, new ReadMode.AtLeast(9), BYTES),
                new Request.Query(1, new ReadMode.Stale(Duration.ofSeconds(9)), BYTES),
                new Request.DescribeSession(1, 2),
                new Request.ListSessions(1),
                new Request.OpenWatch(1, new WatchSpec(prefix, Bytes.of("a/*"), 9, true, true, false, false)),
                new Request.OpenWatch(1, new WatchSpec(KeyRange.ALL, Bytes.EMPTY, 0, false, false, true, true)),
                new Request.AckWatch(1, 9),
                new Request.CancelWatch(1),
                new Request.DescribeGroup(1),
                new Request.TransferLeader(1, 2),
                new Request.AddReplica(1, FIRST),
                new Request.AddReplica(1, SECOND),
                new Request.PromoteReplica(1, 2),
                new Request.RemoveReplica(1, 2),
                new Request.Reseat(1, 2, 3, 4),
                new Request.DescribeAutopilot(1),
                new Request.Decommission(1),
                new Request.CopyState(1, 2, 3),
                new Request.Recover(1, Request.Recover.Step.HOLD, 2),
                new Request.AsUser(new Caller("ann", "5eed", "10.0.0.9"), new Request.CloseSession(1, 2)));
    }

    static List<Response> responses() {
        List<WatchEvent.Change> changes =
                List.of(new WatchEvent.Change(ENTRY, null), new WatchEvent.Change(ENTRY, ENTRY));
        return List.of(
                new Response.Done(1, 2, 3, BYTES),
                new Response.Failed(1, Outcome.UNKNOWN, Reason.COMPACTED, "why", 7),
                new Response.NotLeader(1, 2, "127.0.0.1:7100"),
                new Response.Renewed(1, new long[] {2}, new long[] {3, 4}),
                new Response.Sessions(1, List.of(new Response.SessionState(2, 30_000, 20_000, true))),
                new Response.Watched(
                        1,
                        List.of(
                                new WatchEvent.Changed(4, changes),
                                new WatchEvent.Progress(5),
                                new WatchEvent.Compacted(6),
                                new WatchEvent.Ended("why"))),
                new Response.Group(1, status(FIRST, 1)),
                new Response.Group(1, status(SECOND, 2)),
                new Response.Group(1, status(FIRST, 1).with(new LogAccount(false, 5, List.of(new LogExtent(2, 5, 8))))),
                new Response.Autopilot(1, new AutopilotReport(3, true, "word", "step", List.of("one", "two"))),
                new Response.Group(1, status(FIRST, 1).with(LogAccount.NONE, MEMBERS)));
    }

    private static GroupStatus status(ReplicaAddress address, int level) {
        ReplicaStatus replica = new ReplicaStatus(address, "voter", 9, true, "probe");
        return new GroupStatus("store", 0xc1, 1, "leader", 1, 5, 8, 7, 2, 9, 0xabc, true, List.of(replica), level);
    }

    static List<ReplicaReport> reports() {
        return List.of(
                new ReplicaReport(-7, true, new LogExtent(1, 5, 9), 1_000, "alpha", "127.0.0.1:7100"),
                new ReplicaReport(8, false, new LogExtent(2, 5, 0), 0, "bêta", "[::1]:7101"));
    }

    static List<FoundingMessage> founding() {
        return List.of(
                new FoundingMessage.ProposeFounding("alpha", 0xc1, List.of(FIRST, SECOND.atLevel(1))),
                new FoundingMessage.ProposeFounding("alpha", 0xc1, List.of(FIRST, SECOND)),
                new FoundingMessage.AcceptFounding("alpha", 0xc1),
                new FoundingMessage.RefuseFounding("alpha", 0xc1, "why"),
                new FoundingMessage.BeginFounding("alpha", 0xc1));
    }

    static List<LinkFrame> frames() {
        return List.of(
                new LinkFrame.Greeting(1, 2, 3, "shop", 0xc1, "alpha", "127.0.0.1:7100"),
                new LinkFrame.Welcome(1, 0xc1, "alpha"),
                new LinkFrame.Welcome(1, 0xc1, "alpha", 7, "127.0.0.1 7300"),
                new LinkFrame.Goodbye(),
                new LinkFrame.Refused("why"),
                new LinkFrame.Identify(0xc1));
    }
}
