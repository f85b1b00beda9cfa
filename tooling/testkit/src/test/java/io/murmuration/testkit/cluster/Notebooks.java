package io.murmuration.testkit.cluster;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Durable entities that keep notes, and do whatever a test passes to them. */
final class Notebooks {

    static final Duration LONG = Duration.ofSeconds(50);

    interface Command extends WireMessage {}

    /** Is saved, unless its text is among {@link #poisons}. */
    record Note(String text) implements Command {}

    record Grow(int chars) implements Command {}

    record Run(int script, ActorRef<String> replyTo) implements Command {}

    record Notes(List<String> texts) {

        Notes and(String text) {
            return new Notes(Stream.concat(texts.stream(), Stream.of(text)).toList());
        }
    }

    final Set<String> poisons = new HashSet<>();
    final List<WorkerEvent> events = new ArrayList<>();

    /** Where each id has last handled a command. */
    final Map<String, Node> places = new HashMap<>();

    UnaryOperator<EntityType<Command>> options = type -> type;
    int slots = 12;

    private final List<BiFunction<EntityContext, Notes, Effect>> scripts = new ArrayList<>();
    private final Notes empty = new Notes(new ArrayList<>());
    private final Cluster cluster;

    Notebooks(Cluster cluster) {
        this.cluster = cluster;
    }

    Entities<Command> at(Node node) {
        EntityType<Command> type = EntityType.durable(
                "notes", Command.class, slots, Notes.class, () -> empty, (entity, notes, command) -> {
                    places.put(entity.id(), node);
                    return handle(entity, notes, command);
                });
        return node.coordination().entities(options.apply(type.withListener(events::add)));
    }

    private Effect handle(EntityContext entity, Notes notes, Command command) {
        if (command instanceof Run run) {
            return scripts.get(run.script())
                    .apply(entity, notes)
                    .thenReply(run.replyTo(), String.join(" ", notes.texts()));
        }
        String text = command instanceof Grow grow ? "x".repeat(grow.chars()) : ((Note) command).text();
        if (poisons.contains(text) && text.equals("error")) {
            throw new NoClassDefFoundError("as the test wants");
        } else if (poisons.contains(text)) {
            throw new IllegalStateException("as the test wants");
        }
        return Effect.save(notes.and(text));
    }

    Notebooks startAll() {
        cluster.nodes().stream()
                .filter(node -> node.state() == Node.State.RUNNING)
                .forEach(this::at);
        cluster.time().advance(Duration.ofSeconds(3));
        return this;
    }

    EntityRef<Command> entity(String id) {
        return at(cluster.leader()).entity(id);
    }

    /** Returns the notes before the effect. */
    CompletionStage<String> ask(Node node, String id, BiFunction<EntityContext, Notes, Effect> script) {
        int number = scripts.size();
        scripts.add(script);
        return at(node).entity(id).ask(replyTo -> new Run(number, replyTo), LONG);
    }

    String run(String id, Function<Notes, Effect> script) {
        return cluster.await(ask(cluster.leader(), id, (entity, notes) -> script.apply(notes)));
    }

    void save(String id, String text) {
        run(id, notes -> Effect.save(notes.and(text)));
    }

    String read(String id) {
        return run(id, notes -> Effect.none());
    }

    long revision() {
        return cluster.await(cluster.leader().coordination().kv().put("probe", ""));
    }
}
