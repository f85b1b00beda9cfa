import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Murmuration;
import io.murmuration.membership.Groups;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * A node of PekkoTest, which runs this file and its renamed copy. It takes its settings from system
 * properties, and answers each line of its input with a line that begins with {@code =}.
 */
public final class MixedNode {

    record Where(ActorRef<String> replyTo) implements WireMessage {}

    private final Murmuration node;
    private final ActorRef<String> actor;
    private volatile String heard = "nothing";
    private Optional<Held> held = Optional.empty();
    private Optional<Entities<Where>> entities = Optional.empty();

    private MixedNode(Murmuration node) {
        this.node = node;
        actor = node.system()
                .systemActorOf(
                        Behaviors.receiveMessage(message -> {
                            heard = message;
                            return Behaviors.same();
                        }),
                        "listener",
                        Props.empty());
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (Murmuration node = Murmuration.start(ConfigFactory.systemProperties())) {
            node.awaitCluster(Duration.ofSeconds(60));
            MixedNode mixed = new MixedNode(node);
            Scanner input = new Scanner(System.in);
            while (input.hasNextLine()) {
                String answer;
                try {
                    answer = String.valueOf(mixed.run(input.nextLine().split(" ")));
                } catch (CompletionException failed) {
                    answer = failed.getCause().toString();
                } catch (RuntimeException refused) {
                    answer = refused.toString();
                }
                System.out.println("= " + answer);
            }
        }
    }

    private Object run(String[] words) {
        ActorRefResolver resolver = ActorRefResolver.get(node.system());
        switch (words[0]) {
            case "members" -> {
                return node.membership().view().live().size();
            }
            case "put" -> get(node.coordination().kv().put(words[1], words[2]));
            case "get" -> {
                return get(node.coordination().kv().get(words[1])).orElseThrow().value().utf8();
            }
            case "lock" -> {
                held = get(node.coordination().locks().lock(words[1]).tryAcquire());
                return held.<Object>map(Held::token).orElse("taken");
            }
            case "unlock" -> get(held.orElseThrow().release());
            case "actor" -> {
                return resolver.toSerializationFormat(actor);
            }
            case "heard" -> {
                return heard;
            }
            case "watch" -> node.membership().watch(resolver.resolveActorRef(words[1]), actor, "ended");
            case "join" -> node.membership().groups().join(group(words[1]), actor);
            case "greet" -> {
                List<ActorRef<String>> found = get(node.membership().groups().find(group(words[1])));
                found.forEach(each -> each.tell(node.name()));
                return found.size();
            }
            case "host" -> {
                EntityType<Where> type = EntityType.of("where", Where.class, 1, this::entity);
                entities = Optional.of(node.coordination().entities(type));
            }
            case "where" -> {
                return get(entities.orElseThrow().entity(words[1]).ask(Where::new, Duration.ofSeconds(20)));
            }
            default -> throw new IllegalArgumentException("unknown command: " + words[0]);
        }
        return "ok";
    }

    private Behavior<Where> entity(EntityContext entity) {
        return Behaviors.receiveMessage(where -> {
            where.replyTo().tell(node.name());
            return Behaviors.same();
        });
    }

    private static Groups.Key<String> group(String id) {
        return Groups.Key.of(id, String.class);
    }

    private static <T> T get(CompletionStage<T> result) {
        return result.toCompletableFuture().join();
    }
}
