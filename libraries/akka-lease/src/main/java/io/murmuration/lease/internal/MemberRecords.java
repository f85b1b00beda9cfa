package io.murmuration.lease.internal;

import akka.actor.AddressFromURIString;
import akka.cluster.UniqueAddress;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The records of the members of one Akka cluster in the store. A record has two keys: {@code live}
 * ends with the member's session, and {@code kept} stays. So a cluster whose sessions have all
 * expired is still known.
 */
final class MemberRecords {

    private static final Pattern KEY = Pattern.compile("([^/#]+)#(-?\\d{1,19})/(kept|live)");
    private static final Pattern VALUE = Pattern.compile("(\\S+) (-?\\d{1,19})");
    private static final int DELETES_AT_ONCE = 32;

    /**
     * The record of one process.
     *
     * @param node the same process in Murmuration's membership
     * @param session that keeps the record live; 0 if it has ended
     */
    record Entry(UniqueAddress member, NodeId node, long session) {

        boolean isLive() {
            return session != 0;
        }
    }

    /** All records at one revision. */
    record Listing(long revision, List<Entry> entries) {}

    private final Kv kv;
    private final UniqueAddress self;
    private final String prefix;

    /** Akka joins only nodes of the same protocol and system name, so these name the cluster. */
    MemberRecords(Kv kv, UniqueAddress self) {
        this.kv = kv;
        this.self = self;
        prefix = "murmuration/cluster-formation/" + self.address().protocol() + "/"
                + self.address().system() + "/";
    }

    /** Reads all records. Fails if a key is no record: it might stand for a member. */
    CompletionStage<Listing> read() {
        return kv.find(Op.Range.of(all()), ReadMode.LINEARIZABLE).thenApply(this::listing);
    }

    private Listing listing(Reading reading) {
        if (reading.more()) {
            throw new IllegalStateException("the store has too many keys below " + prefix + ": " + reading.count());
        }
        Map<UniqueAddress, Entry> entries = new LinkedHashMap<>();
        for (KeyValue stored : reading.entries()) {
            Entry entry = entry(stored);
            // The key "live" comes after the key "kept".
            entries.put(entry.member(), entry);
        }
        return new Listing(reading.revision(), List.copyOf(entries.values()));
    }

    private Entry entry(KeyValue stored) {
        Matcher key = KEY.matcher(stored.key().utf8().substring(prefix.length()));
        Matcher value = VALUE.matcher(stored.value().utf8());
        Exception cause = null;
        if (key.matches() && value.matches()) {
            try {
                String address =
                        self.address().protocol() + "://" + self.address().system() + "@" + key.group(1);
                return new Entry(
                        new UniqueAddress(AddressFromURIString.parse(address), Long.parseLong(key.group(2))),
                        new NodeId(value.group(1), Long.parseLong(value.group(2))),
                        stored.session());
            } catch (Exception malformed) { // Akka throws a checked exception without declaring it.
                cause = malformed;
            }
        }
        throw new IllegalStateException("the key " + stored.key().utf8() + " is no record: delete it", cause);
    }

    /**
     * Makes this node the only recorded member, unless a record was written after {@code read}.
     * Returns whether it did.
     */
    CompletionStage<Boolean> replaceAll(Listing read, NodeId node, Session session) {
        KeyRange own = keysOf(self);
        return commit(Txn.onlyIf(
                new Compare(
                        all(), Compare.Target.MOD_REVISION, Compare.Relation.LESS, read.revision() + 1, Bytes.EMPTY),
                new Op.Delete(new KeyRange(all().from(), own.from()), false),
                new Op.Delete(new KeyRange(Objects.requireNonNull(own.to()), all().to()), false),
                put("kept", node, 0),
                put("live", node, session.id())));
    }

    /**
     * Records this node beside {@code fellow}, a member of its cluster, unless that record is gone.
     * Returns whether it did.
     */
    CompletionStage<Boolean> addBeside(Entry fellow, NodeId node, Session session) {
        return commit(Txn.onlyIf(
                Compare.present(key(fellow.member(), "kept")), put("kept", node, 0), put("live", node, session.id())));
    }

    /** Removes these records, or as many as fit into one transaction. */
    CompletionStage<Boolean> remove(List<Entry> entries) {
        return commit(Txn.of(entries.stream()
                .limit(DELETES_AT_ONCE)
                .map(entry -> new Op.Delete(keysOf(entry.member()), false))
                .toArray(Op[]::new)));
    }

    CompletionStage<Long> removeOwn(Duration deadline) {
        return kv.within(deadline).delete(keysOf(self));
    }

    private CompletionStage<Boolean> commit(Txn txn) {
        return kv.commit(txn).thenApply(TxnResult::succeeded);
    }

    private Op put(String kind, NodeId node, long session) {
        return new Op.Put(key(self, kind), Bytes.of(node.name() + " " + node.uid()), session, false);
    }

    private Bytes key(UniqueAddress member, String kind) {
        return keysOf(member).from().concat(Bytes.of(kind));
    }

    private KeyRange all() {
        return KeyRange.prefix(Bytes.of(prefix));
    }

    private KeyRange keysOf(UniqueAddress member) {
        String hostAndPort =
                member.address().hostPort().substring(member.address().system().length() + 1);
        return KeyRange.prefix(Bytes.of(prefix + hostAndPort + "#" + member.longUid() + "/"));
    }
}
