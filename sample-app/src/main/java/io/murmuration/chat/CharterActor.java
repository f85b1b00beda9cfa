package io.murmuration.chat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import io.murmuration.chat.room.Charter;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.ConfigWatch;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.Published;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A room's topic and moderators: two documents of the shared configuration, {@code chat/ROOM/topic}
 * and {@code chat/ROOM/moderators}. Every node watches them, so changes appear everywhere. Both are
 * published together, each with the version that this node has seen, so a change based on an
 * outdated version is rejected. Further changes wait until the previous one has appeared here.
 */
final class CharterActor extends AbstractBehavior<CharterActor.Command> {

    /** Messages of the actor. */
    sealed interface Command {}

    sealed interface Wish extends Command {}

    /** Sets the topic; if empty, shows it. */
    record Topic(String nick, String topic) implements Wish {}

    /** Adds a moderator; if empty, shows the moderators. */
    record Moderator(String nick, String added) implements Wish {}

    private record Heard(ConfigEvent event) implements Command {}

    private record Done(Published published) implements Command {}

    private record Refused(Throwable why) implements Command {}

    private static final int MAX_WAITING = 64;

    static Behavior<Command> create(String room, Config config, Screen screen) {
        return Behaviors.setup(context ->
                Behaviors.withStash(MAX_WAITING, waiting -> new CharterActor(context, waiting, room, config, screen)));
    }

    private final StashBuffer<Command> waiting;
    private final String room;
    private final String topicName;
    private final String moderatorsName;
    private final Config config;
    private final Screen screen;
    private final ConfigWatch watch;
    private final Map<String, Long> versions = new HashMap<>();
    private Charter charter = Charter.NONE;
    private long shown = -1;
    private long expected;

    private CharterActor(
            ActorContext<Command> context, StashBuffer<Command> waiting, String room, Config config, Screen screen) {
        super(context);
        this.waiting = waiting;
        this.room = room;
        this.config = config;
        this.screen = screen;
        topicName = "chat/" + room + "/topic";
        moderatorsName = "chat/" + room + "/moderators";
        ActorRef<Command> me = context.getSelf();
        watch = config.watchAll("chat/" + room + "/", event -> me.tell(new Heard(event)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Wish.class, wish -> shown < expected, this::onWishTooEarly)
                .onMessage(Topic.class, this::onTopic)
                .onMessage(Moderator.class, this::onModerator)
                .onMessage(Heard.class, this::onHeard)
                .onMessage(Done.class, done -> expect(done.published().revision()))
                .onMessage(Refused.class, this::onRefused)
                .onSignal(PostStop.class, stopped -> {
                    watch.close();
                    return this;
                })
                .build();
    }

    private Behavior<Command> onWishTooEarly(Wish wish) {
        if (waiting.isFull()) {
            screen.problem("too many changes of #" + room + " are waiting: try again later");
        } else {
            waiting.stash(wish);
        }
        return this;
    }

    private Behavior<Command> onTopic(Topic wish) {
        if (wish.topic().isEmpty()) {
            screen.line(Lines.topic(room, charter));
            return this;
        }
        return publish(wish.nick(), charter.topic(wish.nick(), wish.topic()));
    }

    private Behavior<Command> onModerator(Moderator wish) {
        if (wish.added().isEmpty()) {
            screen.line(Lines.moderators(room, charter));
            return this;
        }
        return publish(wish.nick(), charter.moderator(wish.nick(), wish.added()));
    }

    private Behavior<Command> publish(String nick, Optional<Charter> wanted) {
        if (wanted.isEmpty()) {
            screen.problem("only a moderator can do that: " + Lines.moderators(room, charter));
            return this;
        }
        String moderators = String.join(" ", wanted.get().moderators());
        getContext()
                .pipeToSelf(
                        config.as(nick)
                                .publish(edit(topicName, wanted.get().topic()), edit(moderatorsName, moderators)),
                        (done, refused) -> done != null ? new Done(done) : new Refused(refused));
        return expect(Long.MAX_VALUE);
    }

    private ConfigEdit edit(String name, String content) {
        return ConfigEdit.set(name, content).expecting(versions.getOrDefault(name, 0L));
    }

    private Behavior<Command> onRefused(Refused refused) {
        screen.problem("nothing was changed: " + refused.why().getMessage());
        return expect(0);
    }

    /** Delays further changes until this revision has appeared here. */
    private Behavior<Command> expect(long revision) {
        expected = revision;
        return shown < expected ? this : waiting.unstashAll(this);
    }

    private Behavior<Command> onHeard(Heard heard) {
        if (heard.event() instanceof ConfigEvent.Current current) {
            shown = current.revision();
            take(current.documents());
            if (!charter.topic().isEmpty()) {
                screen.notice(Lines.topic(room, charter));
            }
        } else if (heard.event() instanceof ConfigEvent.Changed changed) {
            shown = changed.revision();
            Charter before = charter;
            take(changed.published());
            changed.published().stream()
                    .findFirst()
                    .flatMap(document -> Lines.changed(
                            room, before, charter, document.origin().who()))
                    .ifPresent(screen::notice);
            screen.event(EventLine.charter(room, charter));
        } else {
            // The watch has ended: let waiting changes run, so that each reports its error.
            shown = Long.MAX_VALUE;
        }
        return expect(expected);
    }

    private void take(List<ConfigDocument> documents) {
        for (ConfigDocument document : documents) {
            versions.put(document.name(), document.version());
            if (document.name().equals(topicName)) {
                charter = new Charter(document.text(), charter.moderators());
            } else if (document.name().equals(moderatorsName)) {
                charter = charter.moderatedBy(document.text());
            }
        }
    }
}
