package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * The last {@value #MOST} changes of members, leaders, workers and sessions that this node has
 * seen. Thread-safe.
 */
public final class Timeline implements ManagedNode.Listener {

    static final int MOST = 100;

    /** Equal changes within this time are one, so that the slots of a rollout push nothing out. */
    private static final long TOGETHER_MILLIS = 30_000;

    private final LongSupplier clock;
    private final ArrayDeque<ObjectNode> changes = new ArrayDeque<>();
    private long count;

    /** @param clock the time in milliseconds since 1970 */
    Timeline(LongSupplier clock) {
        this.clock = clock;
    }

    @Override
    public void snapshot(MembershipView view) {
        // Only changes are of interest.
    }

    @Override
    public void event(MembershipEvent event) {
        // Nodes publish their addresses as tags, several times at their start.
        if (!(event instanceof MembershipEvent.TagsChanged)) {
            add(MembersJson.event(event).without("member"));
        }
    }

    /** The store has another leader; its name is empty if there is none. */
    public void leader(String node, long term) {
        add(change("leader", node).put("term", term));
    }

    /** A singleton has started on a node. */
    public void worker(String name, String node) {
        add(change("worker", name).put("node", node));
    }

    /** A slot of entities or of a sharded worker has started on a node. */
    public synchronized void slot(String name, String node) {
        long since = clock.getAsLong() - TOGETHER_MILLIS;
        ObjectNode same = changes.stream()
                .filter(each -> each.path("type").asText().equals("slots")
                        && each.path("name").asText().equals(name)
                        && each.path("node").asText().equals(node)
                        && each.path("at_ms").asLong() >= since)
                .findFirst()
                .orElse(null);
        if (same == null) {
            add(change("slots", name).put("node", node).put("count", 1));
        } else {
            same.put("count", same.path("count").asInt() + 1);
            count++;
        }
    }

    /** Sessions of a node have expired while it used them. */
    public void sessionsLost(String node, long sessions) {
        add(change("sessions", node).put("count", sessions));
    }

    private static ObjectNode change(String type, String name) {
        return JsonNodeFactory.instance.objectNode().put("type", type).put("name", name);
    }

    private synchronized void add(ObjectNode change) {
        changes.addFirst(change.put("number", ++count).put("at_ms", clock.getAsLong()));
        if (changes.size() > MOST) {
            changes.removeLast();
        }
    }

    /** Returns how many changes there have been. */
    synchronized long count() {
        return count;
    }

    /** Returns the changes, the latest first. */
    synchronized ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode events = json.putArray("events");
        changes.forEach(change -> events.add(change.deepCopy()));
        return json;
    }
}
