package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.MembershipSubscription.GetView;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.services.api.ServiceDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two real nodes, whose default dispatchers are blocked from before they start, and whose default
 * mailbox holds one message.
 */
@Tag("real-time")
@Tag("slow")
class BlockedDispatcherTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String SETTINGS = """
            murmuration.membership { bind.port = 0, silence { floor = 60 s, ceiling = 90 s } }
            murmuration.consensus { storage = memory, client.candidate-ttl = 60 s }
            akka.actor.default-dispatcher { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1 }
            akka.actor.typed.default-mailbox {
              mailbox-type = akka.dispatch.NonBlockingBoundedMailbox
              mailbox-capacity = 1
            }
            """;

    private static final Semaphore BLOCKED = new Semaphore(0);
    private static final List<ActorSystem<Void>> SYSTEMS = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        Membership first = Membership.get(blocked("a", "murmuration.consensus.expect = 1"));
        Membership second = Membership.get(blocked("b", "murmuration.consensus.role = client"));
        MembershipView alone = get(first.join(List.of()));
        get(second.join(List.of(alone.member("a").orElseThrow().address())));
        for (ActorSystem<Void> system : SYSTEMS) {
            get(Coordination.get(system).start());
        }
    }

    private static ActorSystem<Void> blocked(String name, String more) {
        String settings = SETTINGS + more + "\nmurmuration.membership.name = " + name;
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), name, ConfigFactory.load(ConfigFactory.parseString(settings)));
        SYSTEMS.add(system);
        system.executionContext().execute(BLOCKED::acquireUninterruptibly);
        return system;
    }

    @AfterAll
    static void stop() throws Exception {
        BLOCKED.release(SYSTEMS.size());
        for (int i = SYSTEMS.size() - 1; i >= 0; i--) {
            SYSTEMS.get(i).terminate();
            get(SYSTEMS.get(i).getWhenTerminated());
        }
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private static String thread() {
        return Thread.currentThread().getName();
    }

    @Test
    void timersFire() throws Exception {
        Timing timing = Timing.of(SYSTEMS.get(0));
        CompletableFuture<String> own = new CompletableFuture<>();
        CompletableFuture<String> callback = new CompletableFuture<>();

        timing.after(Duration.ofMillis(1), () -> own.complete(thread()));
        timing.forCallbacks().after(Duration.ofMillis(1), () -> callback.complete(thread()));

        assertThat(get(own)).contains("murmuration.dispatcher");
        assertThat(get(callback)).contains("murmuration.callback-dispatcher");
    }

    @Test
    void listenersThatBlockTheirCallersHoldUpNoActorOfTheNode() throws Exception {
        Membership membership = Membership.get(SYSTEMS.get(0));
        Semaphore called = new Semaphore(0);
        Semaphore mayReturn = new Semaphore(0);
        MembershipListener blocking = new MembershipListener() {
            @Override
            public void onSnapshot(MembershipView view) {
                called.release();
                mayReturn.acquireUninterruptibly();
            }

            @Override
            public void onEvent(MembershipEvent event) {}
        };
        try {
            for (int i = 0; i < 4; i++) {
                membership.listen(blocking, Runnable::run);
            }
            assertThat(called.tryAcquire(4, SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

            assertThat(get(membership.details())).hasSize(2);
        } finally {
            mayReturn.release(4);
        }
    }

    @Test
    void aBurstOfRequestsIsAnsweredCompletely() throws Exception {
        ActorSystem<Void> system = SYSTEMS.get(0);
        Semaphore answered = new Semaphore(0);
        ActorRef<MembershipView> asker = system.systemActorOf(
                Behaviors.receiveMessage(view -> {
                    answered.release();
                    return Behaviors.same();
                }),
                "asker",
                OwnDispatcher.mailboxOn(DispatcherSelector.blocking()));

        for (int i = 0; i < 10_000; i++) {
            Membership.get(system).subscriptions().tell(new GetView(asker));
        }

        assertThat(answered.tryAcquire(10_000, SOON.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    @Test
    void aTaskLeadsAndHandsOverToAListener() throws Exception {
        Coordination first = Coordination.get(SYSTEMS.get(0));
        CompletableFuture<Void> leads = new CompletableFuture<>();
        CompletableFuture<String> follows = new CompletableFuture<>();
        Coordination.Leading task = first.lead("billing", leadership -> {
            leads.complete(null);
            new Semaphore(0).acquire();
        });
        get(leads);
        Candidacy next = Coordination.get(SYSTEMS.get(1)).election("billing").campaign("", new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                follows.complete(thread());
            }

            @Override
            public void stopped(String why) {}
        });

        task.close();

        assertThat(get(follows)).contains("murmuration.callback-dispatcher");
        get(next.withdraw());
    }

    @Test
    void anInstanceIsRegisteredAndSeenByTheOtherNode() throws Exception {
        CompletableFuture<String> seen = new CompletableFuture<>();
        Services.get(SYSTEMS.get(1)).watch("shop", view -> {
            if (!view.instances().isEmpty()) {
                seen.complete(thread());
            }
        });

        Registration registration = Services.get(SYSTEMS.get(0)).register(ServiceDefinition.of("shop", 8080));

        String registered = get(registration.registered().thenApply(instance -> thread()));
        assertThat(get(seen)).contains("murmuration.callback-dispatcher");
        String deregistered = get(registration.deregister().thenApply(done -> thread()));

        assertThat(List.of(registered, deregistered)).noneMatch(name -> name.contains("murmuration.dispatcher"));
    }
}
