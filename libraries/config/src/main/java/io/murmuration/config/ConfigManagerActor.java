package io.murmuration.config;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.pattern.StatusReply;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.internal.client.GroupClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API for actors: turns messages into calls of {@link ConfigService}, and futures into replies.
 */
final class ConfigManagerActor extends AbstractBehavior<ConfigCommand> {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigManagerActor.class);

    private final ConfigService service;
    private final Map<ActorRef<?>, List<Settings<?>>> followed = new HashMap<>();

    static Behavior<ConfigCommand> create(ConfigService service) {
        return Behaviors.setup(context -> new ConfigManagerActor(context, service));
    }

    private ConfigManagerActor(ActorContext<ConfigCommand> context, ConfigService service) {
        super(context);
        this.service = service;
    }

    @Override
    public Receive<ConfigCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(
                        ConfigCommand.Publish.class,
                        publish -> reply(service.publish(publish.publication()), publish.replyTo()))
                .onMessage(
                        ConfigCommand.Compare.class,
                        compare -> reply(service.diff(compare.name(), compare.from(), compare.to()), compare.replyTo()))
                .onMessage(ConfigCommand.Follow.class, this::onFollow)
                .onMessage(ConfigCommand.Unfollow.class, unfollow -> end(unfollow.follower()))
                .onMessage(
                        ConfigCommand.StartRollout.class,
                        start -> reply(
                                service.rollouts().start(start.target(), start.who(), start.edits()), start.replyTo()))
                .onMessage(
                        ConfigCommand.ChangeRollout.class,
                        change ->
                                reply(service.rollouts().retarget(change.rollout(), change.target()), change.replyTo()))
                .onMessage(
                        ConfigCommand.Promote.class,
                        promote ->
                                reply(service.rollouts().promote(promote.rollout(), promote.who()), promote.replyTo()))
                .onMessage(
                        ConfigCommand.Abort.class,
                        abort -> reply(service.rollouts().abort(abort.rollout()), abort.replyTo()))
                .onSignal(Terminated.class, terminated -> end(terminated.getRef()))
                .build();
    }

    private <T> Behavior<ConfigCommand> reply(CompletionStage<T> result, ActorRef<StatusReply<T>> replyTo) {
        result.whenComplete((value, failure) -> replyTo.tell(
                failure == null ? StatusReply.success(value) : StatusReply.error(GroupClient.causeOf(failure))));
        return this;
    }

    private Behavior<ConfigCommand> onFollow(ConfigCommand.Follow follow) {
        try {
            Settings<?> settings = service.follow(follow.name(), follow.follower()::tell);
            getContext().watch(follow.follower());
            followed.computeIfAbsent(follow.follower(), first -> new ArrayList<>())
                    .add(settings);
        } catch (CoordinationException refused) {
            LOG.warn("document not followed: follower={} reason={}", follow.follower(), refused.getMessage());
        }
        return this;
    }

    private Behavior<ConfigCommand> end(ActorRef<?> follower) {
        List<Settings<?>> ended = followed.remove(follower);
        if (ended != null) {
            ended.forEach(Settings::close);
            getContext().unwatch(follower);
        }
        return this;
    }
}
