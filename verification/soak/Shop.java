import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.membership.WireMessage;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/**
 * An instance of the soak test. Durable accounts send each other money and set reminders, plain
 * entities come and go, and a singleton runs. It prints a line with "SOAK" for what has worked.
 */
public final class Shop {

    private static final int ACCOUNTS = 300;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    interface Command extends WireMessage {}

    record Transfer(int to, int amount, ActorRef<Account> replyTo) implements Command {}

    record Credit(int amount) implements Command {}

    record Reminder() implements Command {}

    record Read(ActorRef<Account> replyTo) implements Command {}

    record Account(long balance, long debits, long credits, long reminders) implements WireMessage {

        Account plus(Account other) {
            return new Account(
                    balance + other.balance,
                    debits + other.debits,
                    credits + other.credits,
                    reminders + other.reminders);
        }
    }

    record Visit(ActorRef<String> replyTo) implements WireMessage {}

    private static final Account EMPTY = new Account(0, 0, 0, 0);

    private final Murmuration node;
    private final EntityType<Command> accounts = EntityType.durable(
            "accounts", Command.class, 16, Account.class, () -> EMPTY, (entity, was, command) -> handle(was, command));

    private Shop(Murmuration node) {
        this.node = node;
    }

    /** The argument is the file whose existence closes the shop. */
    public static void main(String[] arguments) throws Exception {
        Murmuration node = Murmuration.start(ConfigFactory.parseFile(new File("node.conf")));
        node.awaitCluster(Duration.ofMinutes(10));
        Shop shop = new Shop(node);
        shop.work(Path.of(arguments[0]));
        while (true) {
            shop.audit();
            Thread.sleep(3_000);
        }
    }

    private static void note(String what) {
        System.out.println("SOAK " + System.currentTimeMillis() + " " + what);
    }

    private Effect handle(Account was, Command command) {
        if (command instanceof Transfer transfer) {
            Account next = was.plus(new Account(-transfer.amount(), 1, 0, 0));
            Effect effect = Effect.save(next)
                    .send(account(transfer.to()), new Credit(transfer.amount()))
                    .remind("r" + next.debits(), Duration.ofMillis(50L * transfer.amount()), new Reminder());
            return transfer.replyTo() == null ? effect : effect.thenReply(transfer.replyTo(), next);
        } else if (command instanceof Credit credit) {
            return Effect.save(was.plus(new Account(credit.amount(), 0, 1, 0)));
        } else if (command instanceof Reminder) {
            return Effect.save(was.plus(new Account(0, 0, 0, 1)));
        }
        return Effect.none().thenReply(((Read) command).replyTo(), was);
    }

    private EntityRef<Command> account(int id) {
        return node.coordination().entities(accounts).entity(Integer.toString(id));
    }

    private static Behavior<Visit> visitor() {
        return Behaviors.receiveMessage(visit -> {
            visit.replyTo().tell("welcome");
            return Behaviors.same();
        });
    }

    private static Behavior<String> billing(long token) {
        return Behaviors.receiveMessage(bill -> {
            note("billed " + token);
            return Behaviors.same();
        });
    }

    private void work(Path closed) throws InterruptedException {
        ActorRef<String> billing =
                node.coordination().singleton(SingletonWorker.of("billing", String.class, Shop::billing));
        Entities<Visit> visitors = node.coordination()
                .entities(EntityType.of("visitors", Visit.class, 8, entity -> visitor())
                        .withMaxActive(200));
        SplittableRandom random = new SplittableRandom();
        Semaphore room = new Semaphore(100);
        for (long round = 0; !Files.exists(closed); round++) {
            EntityRef<Command> from = account(random.nextInt(ACCOUNTS));
            int to = random.nextInt(ACCOUNTS);
            int amount = 1 + random.nextInt(99);
            String id = UUID.randomUUID().toString();
            CompletableFuture<?> transfer = round % 20 == 0
                    ? from.send(new Transfer(to, amount, null), id).toCompletableFuture()
                    : from.<Account>ask(replyTo -> new Transfer(to, amount, replyTo), PATIENCE)
                            .toCompletableFuture();
            room.acquire();
            CompletableFuture.allOf(
                            transfer,
                            visitors.entity(id).ask(Visit::new, PATIENCE).toCompletableFuture())
                    .whenComplete((done, failure) -> {
                        room.release();
                        note(failure == null ? "answered" : "failed " + failure.getMessage());
                    });
            if (round % 4 == 0) {
                billing.tell("a bill");
            }
            Thread.sleep(250);
        }
    }

    private void audit() {
        try {
            Account sum = IntStream.range(0, ACCOUNTS)
                    .mapToObj(id -> account(id).ask(Read::new, PATIENCE).toCompletableFuture())
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .reduce(EMPTY, Account::plus);
            note("audit " + sum.balance() + " " + sum.debits() + " " + sum.credits() + " " + sum.reminders());
        } catch (RuntimeException e) {
            note("failed " + e.getMessage());
        }
    }
}
