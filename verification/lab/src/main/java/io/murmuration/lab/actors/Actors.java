package io.murmuration.lab.actors;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Delivery;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link.Frame;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.entity.Message;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.entity.Urgency;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Carries out the effects of a node's region: its actors, its serializers and its frames. */
final class Actors implements Region.Effects<Letter, Life> {

    static final Loss MALFORMED = Loss.dropped(Reason.MALFORMED, "its serializer has failed");

    /** Another thread goes on after a serializer has taken so long. */
    private static final long SLOW_NANOS = ActorsPlan.SECOND;

    private final Node node;
    private final ActorsCluster cluster;
    private final Map<Integer, Run> running = new TreeMap<>();
    private int overdue;
    private boolean packs;
    private boolean isMute;

    Actors(Node node) {
        this.node = node;
        cluster = node.cluster;
    }

    Letter send(int id, boolean isAsk, @Nullable Life origin) {
        Letter letter = new Letter(cluster.nextNumber(), node, id, isAsk, origin);
        cluster.judge.sent(letter);
        if (origin != null && isAsk) {
            origin.asks.add(letter);
        }
        node.region.send(id % cluster.plan().slots(), Region.workerId(id), letter, node.nowNanos());
        return letter;
    }

    int slots() {
        return running.size();
    }

    void startSlot(Run run) {
        running.put(run.slot, run);
        node.region.startSlot(run.slot, run.token, node.nowNanos());
    }

    void stopSlot(Run run) {
        run.isStopping = running.get(run.slot) == run;
        node.region.stopSlot(run.slot, run.stopNanos(), node.nowNanos());
        hurry();
    }

    private void hurry() {
        node.after(cluster.upTo(ActorsPlan.MILLI), () -> node.region.hurry(node.nowNanos()));
    }

    /** An actor has found that its session may have expired. */
    void expired(Run run) {
        if (running.get(run.slot) == run && !run.isHalted) {
            cluster.count(Count.SLOTS_EXPIRED);
            run.isHalted = true;
            run.validity.end();
            node.after(0, () -> node.placement.resign(run.slot));
            node.region.haltSlot(run.slot, node.nowNanos());
        }
    }

    void close() {
        isMute = cluster.plan().has(ActorsPlan.Feature.LAST_FRAMES_LOST);
        node.region.close(node.nowNanos());
    }

    @Override
    public void start(Entity<Letter, Life> entity) {
        new Life(node, Objects.requireNonNull(running.get(entity.slot())), entity).spawn();
    }

    @Override
    public void deliver(Life actor, Delivery<Letter> message) {
        actor.deliver(message);
    }

    @Override
    public void stop(Life actor) {
        actor.stop();
    }

    @Override
    public void halt(Life actor, boolean late) {
        cluster.judge.halted(actor);
        actor.halt();
    }

    @Override
    public void stopped(int slot) {
        Run run = Objects.requireNonNull(running.remove(slot));
        run.isStopping = false;
        overdue -= run.isOverdue ? 1 : 0;
        node.after(0, () -> node.placement.stopped(run));
    }

    @Override
    public void overdue(int slot) {
        cluster.count(Count.SLOTS_OVERDUE);
        Objects.requireNonNull(running.get(slot)).isOverdue = true;
        overdue++;
        hurry();
    }

    @Override
    public void transmit(String place, Frame<Item<Letter>> frame) {
        if (!isMute) {
            cluster.network.transmit(node, cluster.nodeAt(place), frame);
        }
    }

    @Override
    public void flushSoon() {
        if (!packs) {
            packs = true;
            node.after(cluster.upTo(300 * ActorsPlan.MICRO), this::pack);
        }
    }

    private void pack() {
        for (Message<Letter> next = node.region.nextToPack(); next != null; next = node.region.nextToPack()) {
            Message<Letter> message = next;
            if (node.host.has(Trouble.SLOW_SERIALIZER) && cluster.oneIn(4)) {
                long nanos = cluster.upTo(3 * SLOW_NANOS);
                cluster.tally().add(Count.SERIALIZERS_LEFT_BEHIND, nanos > SLOW_NANOS ? 1 : 0);
                node.after(nanos, () -> packed(message));
                node.after(Math.min(nanos, SLOW_NANOS), this::pack);
                return;
            }
            packed(message);
        }
        packs = false;
        node.region.flush();
    }

    private void packed(Message<Letter> message) {
        if (node.host.has(Trouble.FAILING_SERIALIZER) && cluster.oneIn(4)) {
            node.region.notPacked(message, MALFORMED, node.nowNanos());
        } else {
            node.region.packed(message, message.content(), Letter.BYTES, node.nowNanos());
        }
    }

    @Override
    public void wakeAfter(long nanos) {
        node.after(nanos, () -> node.region.wake(node.nowNanos()));
    }

    @Override
    public void ended(int slot, Letter content, @Nullable Loss loss) {
        cluster.judge.ended(node, content, loss);
        if (loss != null && content.sender == node && content.origin != null) {
            content.origin.resolved(content, false);
        }
    }

    @Override
    public void replied(String asker, Letter content) {
        cluster.judge.answered(node, content);
        if (content.origin != null) {
            content.origin.resolved(content, true);
        }
    }

    @Override
    public boolean isSuspected(String place) {
        return node.suspects(place);
    }

    @Override
    public Urgency urgency(Letter content) {
        return content.sender == node
                ? Urgency.of(content.isAsk, content.isOfStopping(), content.isOfOverdue(), overdue > 0)
                : Urgency.NONE;
    }

    @Override
    public boolean belongs(String id, int slot) {
        return Integer.parseInt(id) % cluster.plan().slots() == slot;
    }
}
