package io.murmuration.lab.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of an account, as text: its balance, and then each order that has taken effect. */
record Account(long balance, String history) {

    static final String NOTES = "notes";

    private static final long PERIOD_MILLIS = 300;

    static Account of(@Nullable Bytes state) {
        String text = state == null ? "0" : state.utf8();
        int end = text.indexOf('\n') < 0 ? text.length() : text.indexOf('\n');
        return new Account(Long.parseLong(text, 0, end, 10), text.substring(end));
    }

    List<Order> orders() {
        return history.lines().skip(1).map(Order::parse).toList();
    }

    /** The handler. */
    Step.Change handle(String id, Order order, Bank bank) {
        List<Step.Reminder> reminders = new ArrayList<>();
        List<EntityCommand.Send> sends = new ArrayList<>();
        long next = balance;
        switch (order.kind()) {
            case READ -> {
                return Step.Change.NONE;
            }
            case PLACE, RESERVE, RESERVED -> {
                return Saga.handle(id, balance, order, bank);
            }
            case TRANSFER -> {
                next -= order.amount();
                sends.add(bank.send(order.other(), order.as(Order.Kind.CREDIT, id), ""));
                if (bank.plan().has(DurablePlan.Feature.NOTES)) {
                    sends.add(bank.send(NOTES, order.as(Order.Kind.NOTE, id), ""));
                }
            }
            case CREDIT -> next += order.amount();
            case REMIND -> reminders.add(reminder(order.as(Order.Kind.FIRE, order.other()), order.amount(), null));
            case REPEAT -> {
                var repetition = new Pending.Repetition(
                        PERIOD_MILLIS, List.of(MissedTicks.values()).get((int) (order.number() % 3)));
                reminders.add(reminder(order.as(Order.Kind.TICK, order.other()), bank.nowMillis(), repetition));
            }
            case FORGET -> reminders.add(new Step.Reminder(order.other(), null));
            case TICK -> {
                if (orders().stream().filter(order::equals).count() + 1 >= order.amount()) {
                    reminders.add(new Step.Reminder(order.other(), null));
                }
            }
            case FIRE -> Invariant.REMINDERS.require(bank.nowMillis() >= order.amount(), () -> order + " comes early");
            case NOTE, POISON, FATAL -> throw new IllegalStateException(id + " cannot handle " + order);
        }
        return new Step.Change(false, Bytes.of(next + history + "\n" + order), reminders, sends);
    }

    private static Step.Reminder reminder(Order order, long dueMillis, Pending.@Nullable Repetition repetition) {
        return new Step.Reminder(order.other(), Pending.at(dueMillis, repetition, order.payload()));
    }
}
