package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Three regions with their entities, a store that grants slots, and links. Each of them is a queue
 * of steps, and the seed chooses the queue that takes the next step. So messages arrive at every
 * step of a stop and of a move.
 */
final class RegionSimulation {

    record Sent(int node, String id, int number) {}

    private static final int NODES = 3;
    private static final int SLOTS = 2;
    private static final long TICK = 500_000_000;

    final List<Sent> sent = new ArrayList<>();
    final Set<Sent> handled = new LinkedHashSet<>();
    final Set<Sent> dropped = new LinkedHashSet<>();
    final Set<Sent> lost = new LinkedHashSet<>();
    final Set<String> seen = new LinkedHashSet<>();

    private final SplittableRandom random;
    private final boolean faults;
    private final boolean stopMessage;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, ArrayDeque<Runnable>> queues = new LinkedHashMap<>();
    private final Map<String, Actor> alive = new TreeMap<>();
    private final Map<String, Integer> lastHandled = new TreeMap<>();
    private final int[] holders = new int[SLOTS];
    private final long[] tokens = new long[SLOTS];
    private final boolean[] moving = new boolean[SLOTS];
    private long revision;
    private long now = Long.MAX_VALUE - 4 * TICK;
    private boolean losing;

    /**
     * @param faults whether slots are halted, links lose batches, and buffers are small. Else order
     * is checked
     */
    RegionSimulation(long seed, boolean faults) {
        random = new SplittableRandom(seed);
        this.faults = faults;
        stopMessage = random.nextBoolean();
        var settings = new Region.Settings(
                SLOTS, faults ? 4 + random.nextInt(60) : 100_000, 1 + random.nextInt(4), TICK, 100 * TICK);
        for (int node = 0; node < NODES; node++) {
            nodes.add(new Node(node, settings));
        }
        for (int slot = 0; slot < SLOTS; slot++) {
            grant(slot);
        }
    }

    void run() {
        losing = faults;
        int steps = 100 + random.nextInt(500);
        int busy = 2 + random.nextInt(6);
        for (int step = 0; step < steps; step++) {
            if (random.nextInt(busy) == 0) {
                send(random.nextInt(NODES), random.nextInt(300) == 0 ? SlotRoutes.WINDOW * 2 : 1);
            }
            if (random.nextInt(40) == 0) {
                move(random.nextInt(SLOTS));
            }
            // Without faults, all of it is over before anybody gives up waiting for a marker.
            if (faults ? random.nextInt(30) == 0 : step % 150 == 149) {
                tick();
            }
            step();
        }
        losing = false;
        for (int round = 0; round < 20; round++) {
            while (step()) {
                assertThat(++steps).as("steps until all is quiet").isLessThan(1_000_000);
            }
            tick();
        }
        assertThat(nodes).allMatch(node -> node.region.isDrained() && node.region.active() == 0, "is empty");
        assertThat(nodes).allMatch(node -> node.region.unplacedSlots() == 0, "knows all slots");
    }

    private void tick() {
        now += TICK;
        nodes.forEach(node -> node.region.tick(now));
    }

    private void send(int node, int count) {
        for (int i = 0; i < count; i++) {
            int id = random.nextInt(5);
            Sent message = new Sent(node, "id" + id, sent.size());
            sent.add(message);
            Actor actor = alive.get(message.id());
            seen.add((moving[id % SLOTS] ? "moving, " : "placed, ") + (actor == null ? "absent" : actor.state));
            nodes.get(node).region.send(new Envelope<>(id % SLOTS, 0, message.id(), message), now);
        }
    }

    private void later(String queue, Runnable step) {
        queues.computeIfAbsent(queue, name -> new ArrayDeque<>()).add(step);
    }

    private boolean step() {
        if (queues.isEmpty()) {
            return false;
        }
        String name = List.copyOf(queues.keySet()).get(random.nextInt(queues.size()));
        Runnable next = queues.get(name).remove();
        if (queues.get(name).isEmpty()) {
            queues.remove(name);
        }
        next.run();
        return true;
    }

    /**
     * Each node learns of it at its own time. The holder may withdraw before it starts the slot.
     */
    private void grant(int slot) {
        long token = ++revision;
        Node holder = nodes.get(random.nextInt(NODES));
        holders[slot] = holder.number;
        tokens[slot] = token;
        for (Node node : nodes) {
            later("watch " + node.number, () -> {
                if (node == holder) {
                    node.region.gone(slot, token - 1, now);
                } else {
                    node.region.located(slot, token, holder.number, now);
                }
            });
        }
        later("grant " + slot, () -> {
            if (random.nextInt(6) == 0) {
                release(slot);
            } else {
                moving[slot] = false;
                holder.region.startSlot(slot, token, now);
            }
        });
        moving[slot] = true;
    }

    private void move(int slot) {
        if (!moving[slot]) {
            moving[slot] = true;
            Region<Sent, Integer, Actor> region = nodes.get(holders[slot]).region;
            if (faults && random.nextBoolean()) {
                region.haltSlot(slot, now);
            } else {
                region.stopSlot(slot, now);
            }
        }
    }

    private void release(int slot) {
        long token = tokens[slot];
        if (random.nextBoolean()) {
            nodes.forEach(node -> later("watch " + node.number, () -> node.region.gone(slot, token, now)));
        }
        later("grant " + slot, () -> grant(slot));
    }

    private final class Actor {
        final Node node;
        final Entity<Sent, Actor> entity;
        final String mailbox = "actor " + ++revision;
        String state = "running";
        int delivered;

        Actor(Node node, Entity<Sent, Actor> entity) {
            this.node = node;
            this.entity = entity;
        }

        void handle(Sent message) {
            if (state.equals("ended")) {
                return;
            }
            delivered--;
            node.tell(() -> node.region.taken(entity, now));
            assertThat(handled.add(message)).as("%s is handled once", message).isTrue();
            assertThat(holders[entity.slot()]).as("the node of its slot").isEqualTo(node.number);
            Integer before = lastHandled.put(message.node() + message.id(), message.number());
            assertThat(faults || before == null || before < message.number())
                    .as("%s comes after %s", message, before)
                    .isTrue();
            switch (random.nextInt(20)) {
                case 0 -> end();
                case 1 -> node.tell(() -> node.region.passivate(entity, now));
                default -> {}
            }
        }

        void end() {
            if (!state.equals("ended")) {
                state = "ended";
                node.tell(() -> {
                    alive.remove(entity.id());
                    node.region.ended(entity, now);
                });
            }
        }

        void stop(String queue) {
            state = state.equals("running") ? "stopping" : state;
            later(queue, this::end);
        }
    }

    private final class Node implements Region.Effects<Sent, Integer, Actor> {
        final int number;
        final Set<Integer> contacted = new LinkedHashSet<>();
        final Region<Sent, Integer, Actor> region;

        Node(int number, Region.Settings settings) {
            this.number = number;
            region = new Region<>(settings, number, this);
        }

        void tell(Runnable input) {
            later("region " + number, input);
        }

        @Override
        public Actor start(Entity<Sent, Actor> entity) {
            Actor actor = new Actor(this, entity);
            assertThat(alive.put(entity.id(), actor))
                    .as("another life of %s", entity.id())
                    .isNull();
            if (random.nextInt(20) == 0) {
                tell(() -> region.passivate(entity, now));
            }
            return actor;
        }

        @Override
        public void deliver(Actor actor, Envelope<Sent> message) {
            assertThat(++actor.delivered)
                    .as("messages that the next life must get again")
                    .isLessThanOrEqualTo(Region.AHEAD);
            later(actor.mailbox, () -> actor.handle(message.content()));
        }

        @Override
        public void stop(Actor actor) {
            actor.stop(stopMessage ? actor.mailbox : actor.mailbox + " system");
        }

        @Override
        public void halt(Actor actor) {
            actor.stop(actor.mailbox + " system");
        }

        @Override
        public void stopped(int slot) {
            assertThat(alive.values()).noneMatch(actor -> actor.entity.slot() == slot);
            later("grant " + slot, () -> release(slot));
        }

        @Override
        public void transmit(Integer place, List<Envelope<Sent>> batch, boolean back) {
            // Akka loses the first batch for a node that has restarted.
            if (!back && contacted.add(place)) {
                return;
            }
            if (losing && random.nextInt(15) == 0) {
                batch.stream().filter(each -> each.content() != null).forEach(each -> lost.add(each.content()));
                return;
            }
            later(
                    number + " to " + place,
                    () -> batch.forEach(each -> nodes.get(place).region.receive(number, each, back, now)));
        }

        @Override
        public void flushSoon() {
            tell(region::flush);
        }

        @Override
        public boolean isSilent(Integer place) {
            return false;
        }

        @Override
        public void dropped(Envelope<Sent> message, Region.Loss loss) {
            assertThat(loss).isEqualTo(Region.Loss.BUFFER_FULL);
            assertThat(dropped.add(message.content())).isTrue();
        }
    }
}
