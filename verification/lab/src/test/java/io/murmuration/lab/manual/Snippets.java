package io.murmuration.lab.manual;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DoubleBarrier;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Job;
import io.murmuration.consensus.KvCache;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.fencing.FileFence;
import io.murmuration.fencing.JdbcFence;
import io.murmuration.membership.WireMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;

/** Methods that the documents show, with their imports. {@link ReadmeTest} runs them. */
final class Snippets {

    private Snippets() {}

    // tag::start
    static void run(Murmuration node, Consumer<String> out) throws InterruptedException {
        Coordination shop = node.coordination();

        // Runs every ten seconds, on one node. If that node dies, another one takes over.
        shop.every("report", Duration.ofSeconds(10), run -> out.accept(node.name() + " writes the report"));

        // One caller at a time in the whole cluster.
        shop.locked("stock", Duration.ofSeconds(30), held -> out.accept("one book sold"));

        // Each item is processed by some node, and again by another one if that dies.
        shop.queue("mail").put("welcome Ann");
        shop.queue("mail").work(4, item -> out.accept("sent " + item.text()));
    }
    // end::start

    // tag::lock
    static boolean setBalance(ActorSystem<?> system, String balance) throws InterruptedException {
        Coordination coordination = Coordination.get(system);
        try (Held held = coordination.locks().lock("account").acquire(Duration.ofSeconds(10))) {
            Txn fenced = Txn.onlyIf(held.guard(), Op.put("balance", balance));
            return coordination.kv().commit(fenced).toCompletableFuture().join().succeeded();
        }
    }
    // end::lock

    // tag::task
    static Coordination.Leading bill(ActorSystem<?> system, BlockingQueue<String> orders, Consumer<String> out) {
        return Coordination.get(system).lead("billing", leadership -> {
            while (true) {
                out.accept(orders.take() + " billed under epoch " + leadership.epoch());
            }
        });
    }
    // end::task

    // tag::locked
    static void load(ActorSystem<?> system, Path file) throws IOException, InterruptedException {
        Coordination coordination = Coordination.get(system);
        coordination.locked("import", Duration.ofSeconds(10), held -> Files.writeString(file, "token " + held.token()));
    }
    // end::locked

    // tag::lead
    static Candidacy lead(ActorSystem<?> system, String name, Consumer<String> out) {
        Election election = Coordination.get(system).election("scheduler");
        return election.campaign(name, new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                out.accept(name + " leads under epoch " + leadership.epoch());
            }

            @Override
            public void stopped(String why) {
                out.accept(name + " leads no more: " + why);
            }
        });
    }
    // end::lead

    // tag::once
    record Bill(String customer, ActorRef<String> replyTo) implements WireMessage {}

    static Behavior<Bill> billing(long token) {
        return Behaviors.receiveMessage(bill -> {
            bill.replyTo().tell(bill.customer() + " billed under token " + token);
            return Behaviors.same();
        });
    }

    static ActorRef<Bill> runOnce(ActorSystem<?> system) {
        return Coordination.get(system).singleton(SingletonWorker.of("billing", Bill.class, token -> billing(token)));
    }
    // end::once

    // tag::watch
    static WatchHandle followPrices(ActorSystem<?> system, Consumer<String> out) {
        WatchSpec prices = WatchSpec.of(KeyRange.prefix(Bytes.of("price/")));
        return Coordination.get(system).kv().watch(prices, event -> {
            if (event instanceof WatchEvent.Changed changed) {
                for (WatchEvent.Change change : changed.changes()) {
                    String key = change.entry().key().utf8();
                    out.accept(change.isDelete() ? key + " deleted" : key + " set");
                }
            }
        });
    }
    // end::watch

    // tag::client
    static String visit(String addresses) throws InterruptedException {
        try (MurmurationClient client = MurmurationClient.connect(addresses)) {
            client.kv().put("visited", "yes").toCompletableFuture().join();
            KvCache flags = client.kv().cached("flags/").toCompletableFuture().join();
            return flags.get("flags/colour").map(flag -> flag.value().utf8()).orElse("no flag");
        }
    }
    // end::client

    // tag::queue
    static QueueConsumer sendMail(ActorSystem<?> system, Consumer<String> out) {
        Queue mail = Coordination.get(system).queue("mail");
        mail.put("welcome Ann");
        mail.put(QueueItem.of("invoice Bob").withPriority(9).delayedBy(Duration.ofMillis(100)));
        return mail.work(4, item -> out.accept(item.text() + ", delivery " + item.deliveries()));
    }
    // end::queue

    // tag::barrier
    static void computeTogether(ActorSystem<?> system, Runnable work) throws InterruptedException {
        Coordination coordination = Coordination.get(system);
        DoubleBarrier.Inside party = coordination.doubleBarrier("phase 1", 2).enter(Duration.ofMinutes(1));
        work.run();
        party.leave(Duration.ofMinutes(10));
        coordination.latch("phases", 2).countDown();
    }
    // end::barrier

    // tag::job
    static List<Coordination.Leading> schedule(ActorSystem<?> system, Consumer<String> out) {
        Coordination coordination = Coordination.get(system);
        Job nightly =
                Job.cron("clean up", "30 3 * * *", ZoneId.of("Europe/Berlin")).withMissed(MissedTicks.SKIP);
        return List.of(
                coordination.every("report", Duration.ofSeconds(1), run -> out.accept("report of " + run.tick())),
                coordination.schedule(nightly, run -> out.accept("cleaned up under token " + run.token())));
    }
    // end::job

    // tag::jdbc
    static void book(Connection connection, Held held, String order) throws SQLException {
        connection.setAutoCommit(false);
        JdbcFence.create().check(connection, held.name(), held.token());
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO booking VALUES (?)")) {
            insert.setString(1, order);
            insert.executeUpdate();
        }
        connection.commit();
    }
    // end::jdbc

    // tag::file
    static void write(Path tokens, Held held, Path report, String text) throws IOException, InterruptedException {
        FileFence fence = FileFence.in(tokens, Duration.ofSeconds(30));
        FileFence.Permit permit = fence.enter(held.name(), held.token());
        try (permit) {
            Files.writeString(report, text);
        }
    }
    // end::file
}
