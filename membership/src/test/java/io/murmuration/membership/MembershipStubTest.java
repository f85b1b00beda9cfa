package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.member.MembershipEvent.MemberFailed;
import io.murmuration.membership.member.MembershipEvent.MemberLeft;
import io.murmuration.membership.member.MembershipEvent.MemberRecovered;
import io.murmuration.membership.member.MembershipEvent.MemberRestarted;
import io.murmuration.membership.member.MembershipEvent.MemberSuspected;
import io.murmuration.membership.member.MembershipEvent.MemberUp;
import io.murmuration.membership.member.MembershipEvent.TagsChanged;
import io.murmuration.membership.member.Tags;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class MembershipStubTest {

    private final MembershipStub stub = MembershipStub.named("alpha");
    private final ActorSystem<Void> system = ActorSystem.create(
            Behaviors.empty(),
            "stub",
            ActorSystemSetup.create(BootstrapSetup.create(ConfigFactory.load()), stub.setup()));
    private final Membership membership = Membership.get(system);

    @AfterEach
    void end() {
        system.terminate();
        get(system.getWhenTerminated());
    }

    @Test
    void subscribersGetTheChangesOfTheTestInOrder() {
        TestProbe<MembershipUpdate> probe = TestProbe.create(MembershipUpdate.class, system);
        membership.subscriptions().tell(MembershipSubscription.Subscribe.create(probe.ref()));
        probe.expectMessageClass(MembershipUpdate.Snapshot.class);

        stub.comes("beta", Tags.none());
        stub.isSuspected("beta");
        stub.recovers("beta");
        stub.fails("beta");
        stub.restarts("beta");
        stub.changesTags("beta", new Tags(Map.of("zone", "b")));
        stub.leaves("beta");

        for (Class<?> event : new Class<?>[] {
            MemberUp.class,
            MemberSuspected.class,
            MemberRecovered.class,
            MemberFailed.class,
            MemberRestarted.class,
            TagsChanged.class,
            MemberLeft.class
        }) {
            assertThat(probe.expectMessageClass(MembershipUpdate.Changed.class).event())
                    .isInstanceOf(event);
        }
        assertThat(stub.view().live()).isEmpty();
    }

    @Test
    void theNodeUnderTestJoinsTheAddedMembersAtOnce() {
        stub.comes("beta", Tags.none());

        assertThat(get(membership.join()).byName()).containsOnlyKeys("alpha", "beta");
        assertThat(membership.view().byName()).containsOnlyKeys("alpha", "beta");
        assertThat(membership.self().name()).isEqualTo("alpha");
        Tags zone = new Tags(Map.of("zone", "a"));
        assertThat(get(membership.updateTags(zone)).tags()).isEqualTo(zone);

        get(membership.leave());
        assertThat(membership.view().live()).extracting("id.name").containsExactly("beta");
    }

    @Test
    void aMemberThatWasNotAddedCannotFail() {
        assertThatThrownBy(() -> stub.fails("gamma")).hasMessageContaining("add it with comes() first");
        assertThat(stub.view().version()).isZero();
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }
}
