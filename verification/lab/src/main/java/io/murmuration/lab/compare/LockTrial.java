package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.RaftLock;
import io.murmuration.lab.algorithms.Redlock;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.LockClient;
import io.murmuration.lab.model.Node;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Clients read a counter under the lock, and write it plus one. The storage of the counter refuses
 * a write whose token is below one that it has seen. No update may be lost; and while no client
 * pauses and no clock jumps, no two clients may hold the lock.
 */
final class LockTrial extends Trial {

    private static final int CLIENTS = 3;
    private static final int TURNS = 3;
    private static final long PATIENCE = 60_000;

    private final Set<Integer> tokens = new TreeSet<>();
    private final int[] read = new int[CLIENTS];
    private final int[] turns = new int[CLIENTS];
    private int counter;
    private int highestToken;
    private boolean exclusive = true;
    private boolean twoHolders;
    private boolean fenced;

    LockTrial(Setup setup) {
        super(setup, CLIENTS, own -> client(setup.algorithm(), own));
    }

    private static Node client(Algorithm algorithm, Node.Setup setup) {
        return algorithm == Algorithm.RAFT_LOCK
                ? new RaftLock.Client(setup)
                : new Redlock.Client(setup, algorithm == Algorithm.REDLOCK_FENCED);
    }

    private LockClient client(int client) {
        return (LockClient) network.node(n + client);
    }

    @Override
    void play(Scenario scenario, Runnable strike) {
        exclusive = false;
        int leader = leader();
        if (scenario == Scenario.TWO_CLIENTS) {
            race(() -> lock(0, leader), () -> lock(1, leader));
            return;
        }
        if (!scenario.hasRival()) {
            strike.run();
        } else if (scenario == Scenario.CLOCK_JUMP || scenario == Scenario.LIARS) {
            // As in Kleppmann's example, the first client reaches a bare majority: the leader and f
            // below it.
            for (int beyond = 1; beyond <= f; beyond++) {
                network.cut(n, (leader + beyond) % n);
            }
        }
        lock(0, leader);
        if (scenario.hasRival()) {
            await(client(0)::holds, Node.TIMEOUT);
            strike.run();
            lock(1, leader);
        }
    }

    @Override
    void request(SplittableRandom random) {
        for (int client = 0; client < CLIENTS; client++) {
            if (turns[client] < TURNS && !client(client).isBusy() && random.nextInt(10) == 0) {
                lock(client, leader());
            }
        }
    }

    private void lock(int client, int contact) {
        network.input(n + client, () -> {
            turns[client]++;
            client(client).lock(contact);
        });
    }

    @Override
    void disturbed(ModelFault fault, int id) {
        exclusive &= (fault != ModelFault.PAUSE || id < n) && fault != ModelFault.CLOCK_JUMP;
    }

    @Override
    void on(int id, Effect effect) {
        if (effect instanceof Effect.Acquired acquired) {
            onAcquired(id, acquired.token());
        } else if (effect instanceof Effect.Wrote wrote && wrote.token() < highestToken) {
            note(id, "is refused by the storage: token " + wrote.token() + " is below " + highestToken);
            fenced = true;
        } else if (effect instanceof Effect.Wrote) {
            int written = read[id - n] + 1;
            note(id, "writes " + written);
            Property.AGREEMENT.require(written == counter + 1, () -> name(id) + " overwrites another holder's update");
            counter = written;
        }
    }

    private void onAcquired(int id, int token) {
        note(id, "holds the lock" + (token == 0 ? "" : " with token " + token) + ", and reads " + counter);
        Property.VALIDITY.require(turns[id - n] > 0 && client(id - n).isBusy(), () -> name(id) + " has not asked");
        Property.INTEGRITY.require(token == 0 || tokens.add(token), () -> "token " + token + " is granted twice");
        for (int other = n; other < network.size(); other++) {
            if (other != id && network.isUp(other) && client(other - n).holds()) {
                String both = name(id) + " and " + name(other);
                Property.AGREEMENT.require(!exclusive, () -> both + " hold the lock");
                twoHolders = true;
            }
        }
        read[id - n] = counter;
        highestToken = Math.max(highestToken, token);
        reached(id);
    }

    private boolean isServed(int turnsEach) {
        for (int client = 0; client < CLIENTS; client++) {
            if (turns[client] < turnsEach || client(client).isBusy()) {
                return false;
            }
        }
        return true;
    }

    @Override
    void terminate() {
        Property.TERMINATION.require(await(() -> isServed(TURNS), PATIENCE), () -> "a client never gets the lock");
    }

    @Override
    Liar liar(List<Integer> liars) {
        return new Agreeable(n, Problem.LOCK);
    }

    @Override
    String result() {
        if (twoHolders) {
            return fenced ? "two holders, first fenced" : "two holders";
        }
        return isServed(0) ? Outcome.TIME : "stops";
    }

    @Override
    String failure(Property violated) {
        return violated == Property.INTEGRITY ? "ONE TOKEN TWICE" : "TWO HOLDERS, update lost";
    }
}
