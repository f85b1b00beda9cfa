package io.murmuration.lab.faults;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.membership.WireMessage;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transient instance with durable accounts, which send each other money. It notes each call and
 * its outcome for {@link DurableBankTest}.
 */
final class BankNode {

    static final int ACCOUNTS = 1_000;
    static final long OPENING = 1_000_000;

    /**
     * Gets a line for each outcome: what, transfer, account, version, time of call and of answer.
     */
    static final String CALLS = "calls.csv";

    /** Gets the JSON of all accounts, again and again, once the bank is closed. */
    static final String AUDIT = "audit.json";

    private static final long CALL_NANOS = 30_000_000;
    private static final long AUDIT_NANOS = 500_000_000;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    interface Command extends WireMessage {}

    /** Has no address for a reply if it is sent as a durable message. */
    record Transfer(long number, int to, @Nullable ActorRef<Account> replyTo) implements Command {}

    record Credit(long number) implements Command {}

    record Reminder(long number) implements Command {}

    record Read(ActorRef<Account> replyTo) implements Command {}

    /** It lists the numbers of the transfers, as often as they have taken effect. */
    record Account(long balance, List<Long> debits, List<Long> credits, List<Long> reminded) implements WireMessage {

        int version() {
            return debits.size() + credits.size() + reminded.size();
        }
    }

    private final Murmuration node;
    private final PrintStream calls = new PrintStream(new FileOutputStream(CALLS), true, StandardCharsets.UTF_8);
    private final Semaphore room = new Semaphore(200);
    private final EntityType<Command> type = EntityType.durable(
            "accounts",
            Command.class,
            30,
            Account.class,
            () -> new Account(OPENING, List.of(), List.of(), List.of()),
            (entity, account, command) -> handle(account, command));

    private BankNode(Murmuration node) throws IOException {
        this.node = node;
    }

    /** Arguments: the file that closes the bank, and the number after which its transfers begin. */
    public static void main(String[] arguments) throws Exception {
        BankNode bank = new BankNode(SteeredNode.start());
        long first = Long.parseLong(arguments[1]);
        SplittableRandom random = new SplittableRandom(first);
        for (long number = first + 1; !Files.exists(Path.of(arguments[0])); number++) {
            // A few accounts get half of the calls, so that reads follow writes closely.
            bank.call(number, random.nextInt(random.nextBoolean() ? 10 : ACCOUNTS), random.nextInt(ACCOUNTS));
            LockSupport.parkNanos(CALL_NANOS);
        }
        while (true) {
            bank.audit();
            LockSupport.parkNanos(AUDIT_NANOS);
        }
    }

    private static long amountOf(long number) {
        return 1 + number % 97;
    }

    private static List<Long> with(List<Long> numbers, long number) {
        return Stream.concat(numbers.stream(), Stream.of(number)).toList();
    }

    private Effect handle(Account was, Command command) {
        return switch (command) {
            case Transfer transfer -> {
                long number = transfer.number();
                Account next = new Account(
                        was.balance() - amountOf(number), with(was.debits(), number), was.credits(), was.reminded());
                Effect effect = Effect.save(next)
                        .send(account(transfer.to()), new Credit(number))
                        .remind("r" + number, Duration.ofMillis(number % 3_000), new Reminder(number));
                yield transfer.replyTo() == null ? effect : effect.thenReply(transfer.replyTo(), next);
            }
            case Credit credit -> {
                long balance = was.balance() + amountOf(credit.number());
                yield Effect.save(
                        new Account(balance, was.debits(), with(was.credits(), credit.number()), was.reminded()));
            }
            case Reminder reminder ->
                Effect.save(new Account(
                        was.balance(), was.debits(), was.credits(), with(was.reminded(), reminder.number())));
            default -> Effect.none().thenReply(((Read) command).replyTo(), was);
        };
    }

    private EntityRef<Command> account(int id) {
        return node.coordination().entities(type).entity(Integer.toString(id));
    }

    private void call(long number, int id, int to) throws InterruptedException {
        room.acquire();
        long begun = System.currentTimeMillis();
        boolean reads = number % 3 == 0;
        CompletionStage<Integer> version;
        if (number % 3 == 1) {
            Transfer transfer = new Transfer(number, to, null);
            // It is repeated whatever has become of the first try, which may be stored.
            version = account(id)
                    .send(transfer, "t" + number)
                    .handle((stored, failure) -> account(id)
                            .send(transfer, "t" + number)
                            .exceptionally(second -> {
                                throw new IllegalStateException("the first try may be stored", second);
                            }))
                    .thenCompose(second -> second)
                    .thenApply(stored -> 0);
        } else {
            version = account(id)
                    .<Account>ask(replyTo -> reads ? new Read(replyTo) : new Transfer(number, to, replyTo), PATIENCE)
                    .thenApply(Account::version);
        }
        version.whenComplete((seen, failure) -> {
            String what = failure == null ? reads ? "read" : "done" : isRefusal(failure) ? "refused" : "unknown";
            long now = System.currentTimeMillis();
            calls.print(
                    what + "," + number + "," + id + "," + (seen == null ? 0 : seen) + "," + begun + "," + now + "\n");
            room.release();
        });
    }

    private static boolean isRefusal(Throwable failure) {
        return failure.getCause() instanceof CoordinationException e && e.outcome() == Outcome.NOT_DONE;
    }

    private void audit() throws IOException {
        List<CompletableFuture<Account>> all = IntStream.range(0, ACCOUNTS)
                .mapToObj(id -> account(id).ask(Read::new, PATIENCE).toCompletableFuture())
                .toList();
        if (all.stream()
                .allMatch(
                        each -> each.handle((read, failure) -> failure == null).join())) {
            Path next = Path.of(AUDIT + ".next");
            new ObjectMapper()
                    .writeValue(
                            next.toFile(),
                            all.stream().map(CompletableFuture::join).toList());
            Files.move(next, Path.of(AUDIT), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
