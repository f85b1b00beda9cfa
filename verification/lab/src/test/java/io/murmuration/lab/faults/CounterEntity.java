package io.murmuration.lab.faults;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import io.murmuration.consensus.EntityContext;
import io.murmuration.membership.WireMessage;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An entity that counts in its memory, and writes each count to its row. It compares no version, so
 * only the token and the order of its lives keep a step from being lost.
 */
final class CounterEntity {

    static final int HOT_IDS = 64;
    static final long REFUSED = -1;

    private static final String CLAIM = "INSERT INTO counter VALUES (?, ?, 0, 0, '') ON CONFLICT (id)"
            + " DO UPDATE SET token = excluded.token WHERE counter.token <= excluded.token RETURNING count";
    private static final String WRITE = "UPDATE counter SET token = ?, count = ?, step = ?, node = ?"
            + " WHERE id = ? AND token <= ? RETURNING count";

    /** A hot id waits before it writes, so that a pause finds writes under way. */
    private static final long THINKING_MILLIS = 60;

    private static final int STEPS_OF_A_LIFE = 20;
    private static final int MAX_WAITING = 10_000;

    sealed interface Command {}

    record Step(long number, ActorRef<Counted> replyTo) implements Command, WireMessage {}

    record Counted(long count) implements WireMessage {}

    record Stop() implements Command {}

    private record Written(long count) implements Command {}

    /** What the entities of a node share. Hot ids have a thread of their own. */
    static final class Rows {

        private final String node;
        private final Consumer<Long> refused;
        private final ThreadLocal<Connection> connection;
        private final Executor cold = Executors.newFixedThreadPool(2);
        private final Executor hot = CompletableFuture.delayedExecutor(
                THINKING_MILLIS, TimeUnit.MILLISECONDS, Executors.newSingleThreadExecutor());

        /** @param refused is told the number of each step that a row refuses */
        @SuppressWarnings("ThreadLocalUsage") // a process has one
        Rows(String database, String node, Consumer<Long> refused) {
            this.node = node;
            this.refused = refused;
            connection = ThreadLocal.withInitial(() -> {
                try {
                    return DriverManager.getConnection(database);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
        }

        /** Returns the number that a statement returns; {@link #REFUSED} if it finds no row. */
        long query(String sql, Object... values) {
            try (PreparedStatement statement = connection.get().prepareStatement(sql)) {
                for (int i = 0; i < values.length; i++) {
                    statement.setObject(i + 1, values[i]);
                }
                try (ResultSet found = statement.executeQuery()) {
                    return found.next() ? found.getLong(1) : REFUSED;
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        private long count(int id, long token, long known, long step) {
            long before = known == REFUSED ? query(CLAIM, id, token) : known;
            long count = before == REFUSED ? REFUSED : query(WRITE, token, before + 1, step, node, id, token);
            if (count == REFUSED) {
                refused.accept(step);
            }
            return count;
        }
    }

    private final ActorContext<Command> context;
    private final StashBuffer<Command> waiting;
    private final EntityContext entity;
    private final Rows rows;

    private CounterEntity(
            ActorContext<Command> context, StashBuffer<Command> waiting, EntityContext entity, Rows rows) {
        this.context = context;
        this.waiting = waiting;
        this.entity = entity;
        this.rows = rows;
    }

    static Behavior<Command> create(EntityContext entity, Rows rows) {
        return Behaviors.setup(context -> Behaviors.withStash(
                MAX_WAITING, waiting -> new CounterEntity(context, waiting, entity, rows).idle(REFUSED)));
    }

    /** @param known the count; {@link #REFUSED} if the row must be claimed first */
    private Behavior<Command> idle(long known) {
        return Behaviors.receiveMessage(message -> {
            if (!(message instanceof Step step)) {
                return Behaviors.stopped();
            }
            int id = Integer.parseInt(entity.id());
            context.pipeToSelf(
                    CompletableFuture.supplyAsync(
                            () -> rows.count(id, entity.token(), known, step.number()),
                            id < HOT_IDS ? rows.hot : rows.cold),
                    (count, failure) -> {
                        if (failure != null) {
                            throw new IllegalStateException(failure);
                        }
                        return new Written(count);
                    });
            return busy(step);
        });
    }

    private Behavior<Command> busy(Step step) {
        return Behaviors.receiveMessage(message -> {
            if (!(message instanceof Written written)) {
                waiting.stash(message);
                return Behaviors.same();
            }
            step.replyTo().tell(new Counted(written.count()));
            if (written.count() % STEPS_OF_A_LIFE == 0) {
                entity.passivate();
            }
            return waiting.unstashAll(idle(written.count()));
        });
    }
}
