package io.murmuration.lab.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Work that grows with each step but its last. A desk keeps an order and asks the stock, the stock
 * answers at greater length, and the desk forgets the order. Only the count of the stock stays.
 */
final class Saga {

    static final String DESK = "desk";
    static final String STOCK = "stock";

    /** Begins the id of a desk or stock that is not durable, and so has no state. */
    static final String PLAIN = "plain-";

    private static final int ORDER_CHARS = 200;
    private static final String ANSWER = "x".repeat(150);

    private Saga() {}

    /** @param count of the open orders of a desk, or of all that the stock has answered */
    static Step.Change handle(String id, long count, Order order, Bank bank) {
        if (order.kind() == Order.Kind.RESERVE) {
            var answer = bank.send(order.other(), order.as(Order.Kind.RESERVED, ANSWER), "");
            return new Step.Change(false, Bytes.of(Long.toString(count + 1)), List.of(), List.of(answer));
        } else if (order.kind() == Order.Kind.PLACE) {
            var request = bank.send(STOCK, order.as(Order.Kind.RESERVE, id), "");
            return new Step.Change(false, desk(count + 1), List.of(), List.of(request));
        }
        return new Step.Change(count <= 1, count <= 1 ? null : desk(count - 1), List.of(), List.of());
    }

    /** Returns what a plain entity sends for an order; null for the last of a saga. */
    static EntityCommand.@Nullable Send handlePlain(String id, Order order, Bank bank) {
        return switch (order.kind()) {
            case PLACE -> bank.send(PLAIN + STOCK, order.as(Order.Kind.RESERVE, id), "");
            case RESERVE -> bank.send(order.other(), order.as(Order.Kind.RESERVED, ANSWER), "");
            default -> null;
        };
    }

    private static Bytes desk(long open) {
        return Bytes.of(open + "\n" + "x".repeat((int) open * ORDER_CHARS));
    }
}
