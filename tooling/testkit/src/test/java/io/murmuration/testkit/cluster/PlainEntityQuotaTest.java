package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entities that are not durable set reminders and send messages while a quota is used up. */
@Tag("cluster")
class PlainEntityQuotaTest {

    private static final String LARGE = "x".repeat(60_000);
    private static final Duration SECOND = Duration.ofSeconds(1);

    record Order(String kind, String text) implements WireMessage {}

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 1 MiB"));
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> held = new CompletableFuture<>();
    private final Entities<Order> receivers = entities("receivers");
    private final Entities<Order> senders = entities("senders");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Entities<Order> entities(String name) {
        EntityType<Order> type = EntityType.of(name, Order.class, 1, this::behavior);
        return cluster.node(1).coordination().entities(type.withQuota(100_000));
    }

    private Behavior<Order> behavior(EntityContext entity) {
        if (entity.id().equals("starter")) {
            entity.remindEvery("r", SECOND, new Order("end", ""));
        }
        return entity.id().equals("stasher") ? stashing(entity) : working(entity);
    }

    /** Stashes its work until it is told to open. */
    private Behavior<Order> stashing(EntityContext entity) {
        return Behaviors.withStash(
                10,
                stash -> Behaviors.receiveMessage(order -> {
                    switch (order.kind()) {
                        case "count later" -> entity.remind("r", SECOND, new Order("count", "i"));
                        case "open later" -> entity.remind("o", SECOND, new Order("open", ""));
                        case "replace" -> entity.remind("r", SECOND.multipliedBy(5), new Order("arrived", ""));
                        case "open" -> {
                            return Guards.unstashAll(stash, working(entity));
                        }
                        case "try" ->
                            senders.entity("stasher")
                                    .send(new Order("arrived", LARGE))
                                    .whenComplete((done, failure) -> log.add(failure == null ? "stored" : "refused"));
                        default -> stash.stash(order);
                    }
                    return Behaviors.same();
                }));
    }

    private Behavior<Order> working(EntityContext entity) {
        return Behaviors.receiveMessage(order -> {
            Order arrival = new Order("arrived", order.text());
            switch (order.kind()) {
                case "hold" -> entity.confirmAfter(held);
                case "forward" -> entity.confirmAfter(receivers.entity("bob").send(arrival));
                case "remind" -> entity.remind("r", SECOND, arrival);
                case "remind much" -> entity.remind("r", SECOND, new Order("arrived", LARGE.repeat(4)));
                case "forward later" -> entity.remind("r", SECOND, new Order("forward", order.text()));
                case "tick" -> entity.remind("r", SECOND, order);
                case "note" -> entity.remind("n" + log.size() % 50, Duration.ofDays(1), new Order("arrived", ""));
                case "renew" -> {
                    entity.forget("r");
                    entity.remindEvery("r", SECOND, order);
                }
                case "count" -> {
                    Order next = new Order("count", order.text() + "i");
                    entity.confirmAfter(receivers.entity("bob").send(new Order(order.text(), LARGE)));
                    entity.remind("r", SECOND, next);
                }
                case "count later" -> entity.remind("r", SECOND, new Order("count", "i"));
                case "end" -> entity.forget("r");
                case "grow later" -> entity.remind("r", SECOND, new Order("grow", ""));
                case "grow" -> entity.remind("r", SECOND, new Order("arrived", LARGE));
                case "spread" -> {
                    for (int i = 0; i < 4; i++) {
                        Order next = new Order("pass on", "x".repeat(2_000));
                        entity.confirmAfter(senders.entity("second" + i).send(next));
                    }
                }
                case "pass on" -> entity.confirmAfter(receivers.entity("bob").send(arrival));
                case "cancel" -> entity.forget("r");
                case "fail" -> entity.confirmAfter(CompletableFuture.failedStage(new IllegalStateException("planted")));
                case "circle" ->
                    entity.confirmAfter(senders.entity(order.text()).send(new Order("arrived", "x".repeat(2_000))));
                case "wait later" -> entity.remind("r", SECOND, new Order("wait", ""));
                case "wait" -> {
                    entity.confirmAfter(held);
                    entity.remind("r", SECOND, order);
                }
                default -> {}
            }
            log.add(order.kind());
            return List.of("stop", "end").contains(order.kind()) ? Behaviors.stopped() : Behaviors.same();
        });
    }

    private void send(Entities<Order> to, String id, String kind, String text) {
        cluster.await(to.entity(id).send(new Order(kind, text)));
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    @Test
    void theWorkOfAMessagePassesTheQuotaThatTheMessageFills() {
        send(senders, "ann", "remind", LARGE);
        pass(5);

        assertThat(log).containsExactly("remind", "arrived");
    }

    @Test
    void alsoThatOfAnotherType() {
        send(receivers, "filler", "hold", LARGE);
        send(senders, "ann", "forward", LARGE);
        pass(5);

        assertThat(log).containsExactly("hold", "forward", "arrived");
    }

    @Test
    void aReminderWaitsForTheQuotaOfAnotherTypeAndIsNotSetAside() {
        send(receivers, "filler", "hold", LARGE);
        send(senders, "ann", "forward later", LARGE);
        pass(120);
        assertThat(log).doesNotContain("arrived");

        held.complete(true);
        pass(30);

        assertThat(log).containsOnlyOnce("arrived");
    }

    private void fillTheStore() {
        for (int bytes = 1 << 19; bytes > 10; bytes /= 2) {
            var _ = cluster.node(1).coordination().kv().put("filler" + bytes, "x".repeat(bytes));
            pass(1);
        }
    }

    @Test
    void itKeepsItsPlaceAlsoIfItsBehaviorHasSetItAgain() {
        send(receivers, "filler", "hold", LARGE);
        send(senders, "ann", "count later", "");
        pass(60);

        held.complete(true);
        pass(30);

        assertThat(log).filteredOn(kind -> kind.startsWith("i")).startsWith("i", "ii", "iii");
    }

    @Test
    void alsoIfItComesFromAStash() {
        send(receivers, "filler", "hold", LARGE);
        send(senders, "stasher", "count later", "");
        pass(3);
        senders.entity("stasher").tell(new Order("open", ""));
        pass(60);

        held.complete(true);
        pass(30);

        assertThat(log).filteredOn(kind -> kind.startsWith("i")).startsWith("i", "ii", "iii");
    }

    @Test
    void aTellBehindItInTheStashCancelsItAlthoughItsWorkFails() {
        send(receivers, "filler", "hold", LARGE);
        send(senders, "stasher", "count later", "");
        pass(3);
        senders.entity("stasher").tell(new Order("cancel", ""));
        senders.entity("stasher").tell(new Order("open", ""));
        pass(60);

        assertThat(log).containsOnlyOnce("count");
    }

    @Test
    void aReminderThatWasDeletedDoesNotSetItselfAgain() {
        send(senders, "ann", "wait later", "");
        pass(3);
        byte[] delete = EntityCodec.encode(new EntityCommand.Delete("senders", "ann"));
        cluster.await(cluster.leader().coordination().kv().client().command(() -> delete, EntityCodec::decodeResult));

        held.complete(true);
        pass(10);

        assertThat(log).containsOnlyOnce("wait");
    }

    @Test
    void aReminderThatWasReplacedInAStashLeavesTheNewOneAlone() {
        send(senders, "stasher", "count later", "");
        pass(3);
        senders.entity("stasher").tell(new Order("replace", ""));
        senders.entity("stasher").tell(new Order("open", ""));
        pass(30);

        assertThat(log).containsOnlyOnce("count", "arrived");
    }

    @Test
    void aMessageFromAStashDoesNotFailWithTheWorkOfALaterOne() {
        send(senders, "stasher", "arrived", "");
        pass(1);
        senders.entity("stasher").tell(new Order("fail", ""));
        senders.entity("stasher").tell(new Order("open", ""));
        pass(30);

        assertThat(log).containsExactly("arrived", "fail");
    }

    @Test
    void aReminderDoesNotFailWithTheWorkOfAMessageThatItUnstashes() {
        senders.entity("stasher").tell(new Order("fail", ""));
        senders.entity("stasher").tell(new Order("open later", ""));
        pass(30);

        assertThat(log).containsExactly("fail");
    }

    @Test
    void entitiesThatSendToEachOtherGoOnInAFullStore() {
        List<String> ids = List.of("ann", "bob");
        for (String id : ids) {
            send(senders, id, "hold", "");
            for (int i = 0; i < 60; i++) {
                send(senders, id, "circle", ids.get(1 - ids.indexOf(id)));
            }
        }
        fillTheStore();

        held.complete(true);
        pass(300);

        assertThat(log).filteredOn("arrived"::equals).hasSize(120);
    }

    @Test
    void aSingleReminderSendsToAnotherTypeInAFullStore() {
        send(senders, "ann", "hold", "");
        send(senders, "ann", "forward later", "x".repeat(2_000));
        fillTheStore();

        held.complete(true);
        pass(10);

        assertThat(log).containsOnlyOnce("arrived");
    }

    @Test
    void aTellPassesNoQuotaBesideAMessageInAStash() {
        send(senders, "stasher", "arrived", LARGE);
        pass(1);

        senders.entity("stasher").tell(new Order("try", ""));
        pass(1);

        assertThat(log).containsExactly("refused");
    }

    @Test
    void aReminderCancelsItselfBehindAnEarlierCall() {
        // The reminder starts the entity, whose factory sets it again.
        senders.entity("starter").tell(new Order("stop", ""));
        pass(10);

        assertThat(log).containsOnlyOnce("end");
    }

    @Test
    void aReminderThatGrowsWaitsForTheQuotaOfItsType() {
        send(senders, "filler", "hold", LARGE);
        send(senders, "ann", "grow later", "");
        pass(60);
        assertThat(log).doesNotContain("arrived");

        held.complete(true);
        pass(30);

        assertThat(log).containsOnlyOnce("arrived");
    }

    @Test
    void laterStepsOfABacklogFindRoomInAFullStore() {
        for (int i = 0; i < 30; i++) {
            send(senders, "first" + i, "hold", "");
            send(senders, "first" + i, "spread", "");
        }
        fillTheStore();

        held.complete(true);
        pass(300);

        assertThat(log).filteredOn("arrived"::equals).hasSizeGreaterThanOrEqualTo(120);
        log.clear();
        pass(700);
        assertThat(log).isEmpty();
    }

    @Test
    void aBacklogThatSetsRemindersIsHandledInAFullStore() {
        send(senders, "ann", "hold", "");
        for (int i = 0; i < 15; i++) {
            send(senders, "ann", "note", "x".repeat(5_000));
        }
        fillTheStore();

        held.complete(true);
        pass(5);

        assertThat(log).filteredOn("note"::equals).hasSize(15);
        assertThat(cluster.await(cluster.node(1).coordination().kv().put("more", "x".repeat(30_000))))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tick", "renew"})
    void aReminderThatSetsItselfAgainGoesOnInAFullStore(String kind) {
        send(senders, "ann", kind, "x".repeat(20_000));
        pass(2);
        fillTheStore();
        pass(60);
        log.clear();

        pass(10);

        assertThat(log).hasSizeBetween(9, 11);
    }

    @Test
    void aMessageComesAgainIfItsReminderWasRefused() {
        send(senders, "ann", "hold", "");
        send(senders, "ann", "remind much", "");
        fillTheStore();
        held.complete(true);
        pass(120);
        assertThat(log).contains("remind much").doesNotContain("arrived");

        cluster.await(cluster.node(1).coordination().kv().delete("filler" + (1 << 19)));
        pass(30);

        assertThat(log).containsOnlyOnce("arrived");
    }
}
