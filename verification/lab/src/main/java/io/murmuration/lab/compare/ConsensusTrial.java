package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.Pbft;
import io.murmuration.lab.model.Client;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Clients ask for values. Replicas and clients must see the same value in each slot. */
final class ConsensusTrial extends Trial {

    private static final int CLIENTS = 3;
    private static final int REQUESTS_TO_A_LOG = 6;

    /** Views of PBFT last twice as long each time, and several primaries in a row may be faulty. */
    private static final long PATIENCE = 120_000;

    private final Set<String> requested = new TreeSet<>();
    private final Map<Integer, String> values = new TreeMap<>();
    private final List<Set<Integer>> slotsOf = new ArrayList<>();
    private final AcceptedValues accepted = new AcceptedValues(n);
    private final int[] requests = new int[CLIENTS];

    ConsensusTrial(Setup setup) {
        super(setup, CLIENTS, setup.algorithm() == Algorithm.PBFT ? Pbft.CarefulClient::new : Client::new);
        IntStream.range(0, network.size()).forEach(id -> slotsOf.add(new TreeSet<>()));
    }

    @Override
    void play(Scenario scenario, Runnable strike) {
        int leader = leader();
        strike.run();
        // Paxos has no leader, so two clients may well ask different proposers.
        int other = algorithm == Algorithm.PAXOS ? 1 : leader;
        if (scenario == Scenario.TWO_CLIENTS || scenario == Scenario.DUEL) {
            race(() -> ask(0, "a", leader), () -> ask(1, "b", other));
        } else {
            ask(0, "a", leader);
            if (scenario.hasRival()) {
                ask(1, "b", leader);
            }
        }
    }

    @Override
    void request(SplittableRandom random) {
        // Requests for a single decision come close together, so that they compete.
        boolean hurry = algorithm.decidesOnce() && !requested.isEmpty();
        for (int client = 0; client < CLIENTS; client++) {
            if (wantsMore(client) && !client(client).isWaiting() && random.nextInt(hurry ? 2 : 25) == 0) {
                String value = String.valueOf((char) ('a' + client)) + requests[client];
                ask(client, value, random.nextBoolean() ? leader() : random.nextInt(n));
            }
        }
    }

    private boolean wantsMore(int client) {
        return requests[client] < (algorithm.decidesOnce() ? 1 : REQUESTS_TO_A_LOG);
    }

    private void ask(int client, String value, int contact) {
        network.input(n + client, () -> {
            requests[client]++;
            requested.add(value);
            client(client).request(value, algorithm == Algorithm.FAST_PAXOS ? Client.ALL : contact);
        });
    }

    private Client client(int client) {
        return (Client) network.node(n + client);
    }

    @Override
    void on(int id, Effect effect) {
        if (effect instanceof Effect.Send send) {
            accepted.sent(id, send.message());
        } else if (effect instanceof Effect.Decided decided) {
            onDecided(id, decided.slot(), decided.value());
        }
    }

    private void onDecided(int id, int slot, String value) {
        String what = (id < n ? "decides " : "is told ") + value + " for slot " + slot;
        note(id, what);
        boolean isRequest = requested.contains(value);
        Property.VALIDITY.require(
                isRequest || (value.equals(Replica.NO_OP) && id < n && !algorithm.decidesOnce()),
                () -> name(id) + " " + what + ", which no client has asked for");
        Property.INTEGRITY.require(slotsOf.get(id).add(slot), () -> name(id) + " decides slot " + slot + " again");
        String other = values.get(slot);
        Property.AGREEMENT.require(
                other == null || other.equals(value), () -> name(id) + " " + what + ", which has " + other);
        Property.INTEGRITY.require(
                other != null || !isRequest || !values.containsValue(value), () -> value + " is in two slots");
        values.put(slot, value);
        if (id >= n) {
            reached(id);
        }
    }

    /** Returns the number of honest replicas that have decided every request that anybody has. */
    private long upToDate() {
        List<Integer> slots = values.keySet().stream()
                .filter(slot -> requested.contains(values.get(slot)))
                .toList();
        return honest().filter(id -> slotsOf.get(id).containsAll(slots)).count();
    }

    @Override
    void terminate() {
        Property.TERMINATION.require(
                await(this::isServed, PATIENCE), () -> "a client has no answer, or a replica lacks a decision");
    }

    /**
     * Without checkpoints, PBFT promises answers to clients, but not that each replica catches up.
     */
    private boolean isServed() {
        for (int client = 0; client < CLIENTS; client++) {
            if (wantsMore(client) || client(client).isWaiting()) {
                return false;
            }
        }
        return algorithm == Algorithm.PBFT || upToDate() == honest().count();
    }

    @Override
    Liar liar(List<Integer> liars) {
        return new TwoFaced(n, liars);
    }

    @Override
    String result() {
        return millis() == Outcome.NEVER ? "stops" : timeOf(upToDate());
    }

    @Override
    String failure(Property violated) {
        return "TWO VALUES";
    }
}
