package io.murmuration.consensus.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Link.Frame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The limits of a region, and races that are too narrow for {@code simulate actors}. */
class RegionTest {

    private static final long DEADLINE = 8_000_000_000L;
    private static final Region.Settings ENTITIES = settings(false, 100, 0);
    private static final Region.Settings WORKERS = settings(true, 100, 3);

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();
    private final List<String> handled = new ArrayList<>();
    private final Map<String, Loss> lost = new LinkedHashMap<>();

    private static Region.Settings settings(boolean areWorkers, int buffer, int moving) {
        return new Region.Settings(1, areWorkers, buffer, moving, 100, 100 * DEADLINE, DEADLINE, 1_000);
    }

    /** A node with one slot, whose actors handle a message when the test says so. */
    private final class Node implements Region.Effects<String, Entity<String, ?>> {

        final String place;
        final Region<String, Entity<String, ?>> region;
        final ArrayDeque<Runnable> mail = new ArrayDeque<>();
        final List<String> told = new ArrayList<>();
        boolean isMute;
        boolean suspects;
        boolean othersAreAnswered;
        boolean isAskerOverdue;
        int replyBytes;

        Node(String place, Region.Settings settings) {
            this.place = place;
            region = new Region<>(settings, place, this);
            nodes.put(place, this);
        }

        void send(String id, String... messages) {
            for (String message : messages) {
                region.send(0, id, message, 0);
            }
            settle();
        }

        void tick(int ticks) {
            for (int tick = 0; tick < ticks; tick++) {
                region.tick(0);
                settle();
            }
        }

        void work() {
            for (settle(); !mail.isEmpty(); settle()) {
                mail.remove().run();
            }
        }

        @Override
        public void start(Entity<String, Entity<String, ?>> entity) {
            pending.add(() -> region.spawned(entity, entity));
        }

        @Override
        public void deliver(Entity<String, ?> actor, Delivery<String> message) {
            mail.add(() -> {
                for (Entity<String, Entity<String, ?>> life : region.lives(0)) {
                    if (life == actor && region.take(life, message)) {
                        handled.add(message.content());
                        if (replyBytes > 0) {
                            region.reply(message, "asker", "reply", replyBytes, 0);
                        }
                        region.handled(life, null, 0);
                    }
                }
            });
        }

        @Override
        public void stop(Entity<String, ?> actor) {
            told.add("stop");
        }

        @Override
        public void halt(Entity<String, ?> actor, boolean late) {
            told.add("halt");
        }

        @Override
        public void stopped(int slot) {
            told.add("stopped");
        }

        @Override
        public void overdue(int slot) {
            told.add("overdue");
        }

        @Override
        public void transmit(String to, Frame<Item<String>> frame) {
            if (!isMute) {
                pending.add(() -> Objects.requireNonNull(nodes.get(to)).region.receive(place, frame, 0));
            }
        }

        @Override
        public void flushSoon() {
            pending.add(() -> {
                for (Message<String> next = region.nextToPack(); next != null; next = region.nextToPack()) {
                    region.packed(next, next.content(), 1, 0);
                }
                region.flush();
            });
        }

        @Override
        public void wakeAfter(long nanos) {
            told.add("wake after " + nanos);
        }

        @Override
        public void ended(int slot, String content, @Nullable Loss loss) {
            if (loss != null) {
                lost.put(content, loss);
            }
        }

        @Override
        public void replied(String asker, String content) {
            told.add("reply");
        }

        @Override
        public boolean isSuspected(String at) {
            return suspects;
        }

        @Override
        public boolean isBusyWithOthers(String at) {
            return othersAreAnswered;
        }

        @Override
        public Urgency urgency(String content) {
            boolean isAsk = content.equals("ask");
            return Urgency.of(isAsk, isAsk, isAskerOverdue, false);
        }

        @Override
        public boolean belongs(String id, int slot) {
            return true;
        }
    }

    private void settle() {
        while (!pending.isEmpty()) {
            pending.remove().run();
        }
    }

    /** Lets a node run the slot, and tells the others. */
    private void run(Node holder, long token, Node... others) {
        holder.region.startSlot(0, token, 0);
        for (Node other : others) {
            other.region.located(0, token, holder.place, 0);
        }
        settle();
    }

    /** Each reply fills a frame, and the asker acknowledges none for now. */
    private void congest(Node holder, Node asker) {
        run(holder, 1, asker);
        holder.replyBytes = 1_000;
        for (int id = 0; id < 200; id++) {
            asker.send("id " + id, "question");
        }
        asker.isMute = true;
        holder.work();
    }

    @Test
    void questionsWaitWhileTheirRepliesPileUp() {
        Node holder = new Node("a", settings(false, 1_000, 0));
        Node asker = new Node("b", settings(false, 1_000, 0));

        congest(holder, asker);
        assertThat(handled).hasSizeBetween(1, Link.WINDOW);
        holder.region.drain(0);
        assertThat(holder.region.undrained()).isGreaterThan(Link.WINDOW);

        asker.isMute = false;
        holder.tick(1);
        holder.work();
        holder.tick(1);
        assertThat(asker.told).filteredOn("reply"::equals).hasSize(200);
    }

    @Test
    void aNodeWithoutMessagesContactsASuspectedHolderOnlyIfThatKeepsItsSlot() {
        Node holder = new Node("a", ENTITIES);
        Node idle = new Node("b", ENTITIES);
        run(holder, 1, idle);
        idle.suspects = true;

        idle.tick(20);
        assertThat(idle.region.answers("a")).isFalse();
        assertThat(idle.region.unplacedSlots()).isOne();
        idle.tick(1);

        assertThat(idle.region.unplacedSlots()).isZero();
    }

    @Test
    void aNodeThatStopsWaitsForASlowActorWhileItsNodeAnswers() {
        Node holder = new Node("a", settings(false, 10, 0));
        Node sender = new Node("b", settings(false, 10, 0));
        run(holder, 1, sender);
        sender.send("slow", "1");
        sender.region.drain(0);

        sender.tick(30);
        assertThat(sender.region.isBeingDrained()).isTrue();
        holder.isMute = true;
        sender.tick(5);
        assertThat(sender.region.isBeingDrained()).isFalse();
    }

    @Test
    void aLinkIsNotSilentWhileItsNodeAnswersOtherRegions() {
        Node holder = new Node("a", ENTITIES);
        Node sender = new Node("b", ENTITIES);
        run(holder, 1, sender);
        holder.isMute = true;
        sender.send("ann", "1");
        sender.tick(50);

        assertThat(sender.region.silentFor(20)).containsExactly("a");
        sender.othersAreAnswered = true;
        assertThat(sender.region.silentFor(20)).isEmpty();
    }

    @Test
    void aLinkThatIsFullOfRepliesStillTakesAMessage() {
        Link<String> link = new Link<>(1, 100, frame -> {});
        for (int reply = 0; reply < 2 * Link.WINDOW; reply++) {
            link.add("reply", 100);
        }
        assertThat(link.hasRoom()).isTrue();

        link.addOwn("message", 100);

        assertThat(link.hasRoom()).isFalse();
    }

    @Test
    void aSlowEntityTakesHalfOfTheBufferAndOthersStillGetMessages() {
        Node node = new Node("a", settings(false, 6, 0));
        run(node, 1);

        node.send("slow", "1", "2", "3", "4");
        node.send("other", "5");
        node.work();

        assertThat(handled).containsExactlyInAnyOrder("1", "2", "3", "5");
        assertThat(lost).containsOnlyKeys("4");
        assertThat(lost.values()).allMatch(loss -> loss.isDropped() && loss.reason() == Reason.OVERLOADED);
    }

    @Test
    void aReceiverBoundsWhatSeveralSendersLeaveWithIt() {
        Node holder = new Node("a", settings(false, 6, 0));
        Node first = new Node("b", ENTITIES);
        Node second = new Node("c", ENTITIES);
        run(holder, 1, first, second);

        first.send("slow", "1", "2");
        second.send("slow", "3", "4");

        assertThat(holder.region.waiting()).isEqualTo(3);
        assertThat(lost).containsOnlyKeys("4");
    }

    @Test
    void theSmallBufferOfAWorkerCountsOnlyWhileItMoves() {
        Node node = new Node("a", WORKERS);

        node.send("0", "1", "2", "3", "dropped");
        run(node, 1);
        node.send("0", "4", "5", "6", "7");
        node.work();

        assertThat(handled).containsExactly("1", "2", "3", "4", "5", "6", "7");
        assertThat(lost).containsOnlyKeys("dropped");
    }

    @Test
    void theMessagesOfASenderThatHasStoppedMoveWithTheirWorkerWhateverItsBuffer() {
        Node holder = new Node("a", WORKERS);
        Node sender = new Node("b", WORKERS);
        Node next = new Node("c", WORKERS);
        run(holder, 1, sender);
        sender.send("0", "1", "2", "3", "4", "5");
        sender.region.close(0);
        settle();

        holder.region.stopSlot(0, DEADLINE, 0);
        holder.region.wake(DEADLINE / 2);
        run(next, 2, holder);
        next.work();

        assertThat(handled).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void theBufferOfAMovingWorkerIsFreeAgainWhenItsMessagesWereDropped() {
        Node node = new Node("a", WORKERS);
        node.send("0", "1", "2", "3");
        node.region.dropWaiting(0, Region.STOPPED, 0);

        node.send("0", "4");

        assertThat(lost).containsOnlyKeys("1", "2", "3");
    }

    @Test
    void aStopOvertakesTheBacklogAfterHalfOfItsTimeAndTheSuccessorGetsTheRest() {
        Node node = new Node("a", ENTITIES);
        Node next = new Node("b", ENTITIES);
        run(node, 1);
        node.send("x", "1", "2");
        node.region.stopSlot(0, DEADLINE, 0);

        node.region.wake(DEADLINE / 2 - 1);
        assertThat(node.told).containsExactly("wake after " + DEADLINE / 2);
        node.region.wake(DEADLINE / 2);
        node.work();
        assertThat(node.told).contains("stop", "overdue");
        assertThat(handled).isEmpty();

        run(next, 2, node);
        next.work();
        assertThat(handled).containsExactly("1", "2");
    }

    @Test
    void anAskThatAStoppingWorkerRefusesWaitsForItsSuccessorUntilTheAskerIsOverdue() {
        Node node = new Node("a", WORKERS);
        run(node, 1);
        node.region.stopSlot(0, DEADLINE, 0);
        node.send("0", "tell", "ask");
        assertThat(lost).isEmpty();
        node.isAskerOverdue = true;
        node.region.hurry(0);

        assertThat(lost).containsOnlyKeys("ask");
    }

    @Test
    void aNodeThatStopsReturnsTheMessagesForASlotThatItHasWonButNotStarted() {
        Node sender = new Node("a", ENTITIES);
        Node winner = new Node("b", ENTITIES);
        sender.region.located(0, 1, "b", 0);
        sender.send("x", "1");

        winner.region.drain(0);
        settle();
        winner.isMute = true;
        winner.region.close(0);
        run(sender, 2);
        sender.work();

        assertThat(handled).containsExactly("1");
    }

    @Test
    void aMessageThatHasEndedAsUnknownIsNotSentOnBehindLaterOnesWhenItsSenderStops() {
        Node sender = new Node("a", ENTITIES);
        Node former = new Node("b", ENTITIES);
        Node next = new Node("c", ENTITIES);
        run(former, 1, sender);
        sender.send("x", "1");
        former.isMute = true;
        run(next, 2, sender);
        sender.tick(10);
        sender.send("x", "2");
        next.work();

        sender.region.close(0);
        settle();
        former.isMute = false;
        former.region.haltSlot(0, 0);
        former.region.located(0, 2, "c", 0);
        next.work();

        assertThat(handled).containsExactly("2");
    }

    @Test
    void anIdleLinkIsNotForgottenRightAfterItHasAnsweredAProbe() {
        Node sender = new Node("a", ENTITIES);
        Node holder = new Node("b", ENTITIES);
        run(holder, 1, sender);
        sender.send("x", "1");
        holder.work();
        sender.tick(10);
        holder.tick(119);
        sender.region.probe("b");
        sender.tick(1);

        holder.tick(1);
        sender.send("x", "2");
        holder.work();

        assertThat(handled).containsExactly("1", "2");
    }
}
