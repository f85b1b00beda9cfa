package io.murmuration.examples.accounts;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityType;
import io.murmuration.examples.accounts.AccountTable.Row;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** One account. It makes one booking at a time, and answers when the database has it. */
final class Account {

    private static final int SLOTS = 32;
    private static final int MAX_WAITING = 1_000;

    sealed interface Command {}

    /** Adds to the balance; a negative amount takes from it. */
    record Book(long amount, ActorRef<Answer> replyTo) implements Command, WireMessage {}

    sealed interface Answer extends WireMessage {}

    record Booked(long balance, String node, long token) implements Answer {}

    /** Nothing was booked. */
    record Declined(String why) implements Answer {}

    /** The amount may have been booked or not, as after a timeout. */
    record Unknown(String why) implements Answer {}

    private record Stop() implements Command {}

    /** The database has answered. Without a row, the next booking claims and reads it again. */
    private record Finished(Answer answer, @Nullable Row row) implements Command {}

    static EntityType<Command> type(AccountTable table, String node) {
        return EntityType.of("accounts", Command.class, SLOTS, entity -> create(entity, table, node))
                .withStopMessage(new Stop(), Duration.ofSeconds(3));
    }

    private static Behavior<Command> create(EntityContext entity, AccountTable table, String node) {
        return Behaviors.setup(context -> Behaviors.withStash(
                MAX_WAITING + 1, waiting -> new Account(context, waiting, entity, table, node).idle(null)));
    }

    private final ActorContext<Command> context;
    private final StashBuffer<Command> waiting;
    private final EntityContext entity;
    private final AccountTable table;
    private final String node;

    private Account(
            ActorContext<Command> context,
            StashBuffer<Command> waiting,
            EntityContext entity,
            AccountTable table,
            String node) {
        this.context = context;
        this.waiting = waiting;
        this.entity = entity;
        this.table = table;
        this.node = node;
    }

    private Behavior<Command> idle(@Nullable Row known) {
        return Behaviors.receive(Command.class)
                .onMessage(Book.class, book -> {
                    CompletableFuture<Row> current = known == null
                            ? table.claim(entity.id(), entity.token())
                            : CompletableFuture.completedFuture(known);
                    context.pipeToSelf(
                            current.thenCompose(row -> book(row, book.amount())),
                            (finished, failure) -> failure == null ? finished : failed(failure));
                    return busy(book.replyTo());
                })
                .onMessage(Stop.class, stop -> Behaviors.stopped())
                .build();
    }

    /** Other messages wait. So does {@link Stop}: the bookings before it are finished first. */
    private Behavior<Command> busy(ActorRef<Answer> replyTo) {
        return Behaviors.receiveMessage(message -> {
            if (message instanceof Finished finished) {
                replyTo.tell(finished.answer());
                return waiting.unstashAll(idle(finished.row()));
            } else if (message instanceof Book book && waiting.size() >= MAX_WAITING) {
                book.replyTo().tell(new Declined("too many bookings wait"));
            } else {
                waiting.stash(message);
            }
            return Behaviors.same();
        });
    }

    /** May run outside the actor, so it uses neither the context nor the stash. */
    private CompletableFuture<Finished> book(Row row, long amount) {
        long balance = row.balance() + amount;
        if (balance < 0) {
            return CompletableFuture.completedFuture(
                    new Finished(new Declined("the balance is " + row.balance()), row));
        }
        return table.write(row, balance)
                .thenApply(written -> new Finished(new Booked(balance, node, written.token()), written));
    }

    private static Finished failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return new Finished(
                cause instanceof AccountTable.Refused
                        ? new Declined("the account has moved")
                        : new Unknown(String.valueOf(cause)),
                null);
    }
}
