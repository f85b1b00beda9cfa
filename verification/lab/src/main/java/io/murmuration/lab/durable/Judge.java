package io.murmuration.lab.durable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares what the clients were told with what the accounts have stored in the end. */
final class Judge {

    private final Bank bank;

    /** Whether each order that its client knows about has taken effect. */
    private final Map<Long, Boolean> told = new LinkedHashMap<>();

    private final Set<Long> poison = new TreeSet<>();
    private final Set<Long> plainSagas = new TreeSet<>();
    private final List<Order> notes = new ArrayList<>();

    Judge(Bank bank) {
        this.bank = bank;
    }

    /** @param before the account when the order was sent */
    void answered(Order order, Account before, Account answer) {
        bank.count(Count.ANSWERS);
        Invariant.FRESH_ANSWER.require(
                answer.history().startsWith(before.history()),
                () -> order + " is answered after " + answer.orders().size() + " of "
                        + before.orders().size() + " saves");
        if (order.kind() != Order.Kind.READ) {
            told.put(order.number(), true);
        }
    }

    void failed(Order order, boolean isKnown) {
        bank.count(isKnown ? Count.ASKS_NOT_DONE : Count.ASKS_UNKNOWN);
        if (isKnown) {
            told.put(order.number(), false);
        }
    }

    void stored(Order order) {
        if (order.isBad()) {
            poison.add(order.number());
        } else {
            told.put(order.number(), true);
        }
    }

    void noted(Order note) {
        bank.count(notes.contains(note) ? Count.NOTES_REPEATED : Count.NOTES);
        if (!notes.contains(note)) {
            notes.add(note);
        }
    }

    void finish(Map<String, Account> accounts, List<Order> dead) {
        Map<String, List<Order>> orders = new TreeMap<>();
        accounts.forEach((id, account) -> orders.put(id, account.orders()));
        checkEnds(orders);
        orders.forEach((from, own) -> checkMessages(from, own, orders));
        long sum = accounts.values().stream().mapToLong(Account::balance).sum();
        Invariant.EXACT_SUM.require(sum == 0, () -> "the accounts have " + sum);
        orders.forEach(this::checkReminders);
        List<Long> numbers = dead.stream().map(Order::number).sorted().toList();
        Invariant.SET_ASIDE.require(numbers.equals(List.copyOf(poison)), () -> dead + " are set aside, not " + poison);
        bank.tally().add(Count.SET_ASIDE, dead.size());
    }

    /** @param desks the number of those that have a state in the end */
    void sagasEnded(long accepted, Account stock, int desks) {
        Invariant.DRAINS.require(
                stock.balance() == accepted && desks == 0,
                () -> stock.balance() + " of " + accepted + " sagas have reached the stock, " + desks
                        + " desks are open");
        bank.tally().add(Count.SAGAS, accepted);
    }

    void plainSagaEnded(Order last) {
        plainSagas.add(last.number());
    }

    void plainSagasEnded(long accepted) {
        Invariant.DRAINS.require(
                plainSagas.size() == accepted,
                () -> plainSagas.size() + " of " + accepted + " sagas of plain entities have ended");
        bank.tally().add(Count.PLAIN_SAGAS, accepted);
    }

    private void checkEnds(Map<String, List<Order>> orders) {
        Set<Long> done = new TreeSet<>();
        for (Order order : orders.values().stream().flatMap(List::stream).toList()) {
            Order.Kind kind = order.kind();
            if (kind != Order.Kind.CREDIT && kind != Order.Kind.FIRE && kind != Order.Kind.TICK) {
                Invariant.EXACTLY_ONCE.require(done.add(order.number()), () -> order + " has taken effect twice");
                bank.tally().add(Count.UNKNOWN_BUT_SAVED, told.containsKey(order.number()) ? 0 : 1);
            }
        }
        told.forEach((number, isDone) -> Invariant.TRUE_END.require(
                done.contains(number) == isDone, () -> "order " + number + (isDone ? " is lost" : " was done")));
    }

    private void checkMessages(String from, List<Order> own, Map<String, List<Order>> orders) {
        orders.forEach((to, theirs) -> compare(
                numbers(own, Order.Kind.TRANSFER, to), numbers(theirs, Order.Kind.CREDIT, from), from + " to " + to));
        List<Long> transfers = numbers(own, Order.Kind.TRANSFER, null);
        bank.tally().add(Count.TRANSFERS, transfers.size());
        if (bank.plan().has(DurablePlan.Feature.NOTES)) {
            compare(transfers, numbers(notes, Order.Kind.NOTE, from), from + " to the notes");
        }
    }

    private static void compare(List<Long> sent, List<Long> got, String way) {
        Supplier<String> what = () -> "from " + way + ", " + sent + " were sent, and " + got + " have come";
        Invariant.EXACTLY_ONCE.require(
                sent.stream().sorted().toList().equals(got.stream().sorted().toList()), what);
        Invariant.ORDER.require(sent.equals(got), what);
    }

    private static List<Long> numbers(List<Order> orders, Order.Kind kind, @Nullable String other) {
        return orders.stream()
                .filter(order ->
                        order.kind() == kind && (other == null || order.other().equals(other)))
                .map(Order::number)
                .toList();
    }

    /** Plays the orders of an account again, with the reminders that each leaves. */
    private void checkReminders(String id, List<Order> orders) {
        Map<String, Long> set = new TreeMap<>();
        Map<Long, Long> ticks = new TreeMap<>();
        for (Order order : orders) {
            switch (order.kind()) {
                case REMIND, REPEAT -> set.put(order.other(), order.number());
                case FORGET -> bank.tally().add(Count.REMINDERS_CANCELLED, set.remove(order.other()) == null ? 0 : 1);
                case FIRE, TICK -> {
                    Invariant.REMINDERS.require(
                            Objects.equals(set.get(order.other()), order.number()),
                            () -> order + " takes effect at " + id + ", which has " + set);
                    boolean isTick = order.kind() == Order.Kind.TICK;
                    bank.count(isTick ? Count.TICKS : Count.REMINDERS_FIRED);
                    if (!isTick || ticks.merge(order.number(), 1L, Long::sum) == order.amount()) {
                        set.remove(order.other());
                    }
                }
                default -> {}
            }
        }
        Invariant.REMINDERS.require(set.isEmpty(), () -> "the reminders " + set + " of " + id + " have not come");
    }
}
