package io.murmuration.lab.actors;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Delivery;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.lab.actors.ActorsPlan.Feature;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** An actor behind its guard, which checks the leadership before each message. */
final class Life {

    private static final Loss THROWN = Loss.unknown(Reason.MACHINE, "its actor has thrown");

    final Node node;
    final Run run;
    final int id;

    /** Its asks that have neither an answer nor a failure. */
    final List<Letter> asks = new ArrayList<>();

    private final ActorsCluster cluster;
    private final Entity<Letter, Life> entity;
    private final ArrayDeque<Runnable> mailbox = new ArrayDeque<>();
    private boolean isBusy = true;
    private boolean isHalted;
    private boolean hasEnded;

    /** Whether it has something to tell as it stops. */
    private boolean hasNews;

    private boolean waitsToStop;

    Life(Node node, Run run, Entity<Letter, Life> entity) {
        this.node = node;
        this.run = run;
        this.entity = entity;
        cluster = node.cluster;
        id = Integer.parseInt(entity.id());
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void spawn() {
        cluster.count(Count.LIVES);
        node.after(cluster.upTo(ActorsPlan.MILLI), () -> {
            node.region.spawned(entity, this);
            if (node.host.has(Trouble.FAILING_ACTORS) && cluster.oneIn(3)) {
                end();
            } else {
                mailbox.addFirst(this::idle);
                idle();
            }
        });
    }

    void deliver(Delivery<Letter> message) {
        post(() -> read(message));
    }

    void stop() {
        post(this::beginToStop);
    }

    void halt() {
        isHalted = true;
        post(this::end);
    }

    private void post(Runnable message) {
        mailbox.add(message);
        if (!isBusy) {
            idle();
        }
    }

    /** Goes on with the next message, if there is one. */
    private void idle() {
        isBusy = !mailbox.isEmpty();
        if (isBusy && !hasEnded) {
            node.after(cluster.upTo(100 * ActorsPlan.MICRO), this::next);
        }
    }

    private void next() {
        if (isHalted) {
            end();
        } else if (run.isValid()) {
            mailbox.remove().run();
        } else {
            node.actors.expired(run);
            end();
        }
    }

    /** The guard checks the leadership again after a slow serializer. */
    private void read(Delivery<Letter> message) {
        if (node.host.has(Trouble.SLOW_SERIALIZER) && cluster.oneIn(4)) {
            mailbox.addFirst(() -> receive(message));
            node.after(cluster.upTo(3 * ActorsPlan.SECOND), this::next);
        } else {
            receive(message);
        }
    }

    private void receive(Delivery<Letter> message) {
        if (!node.region.take(entity, message)) {
            cluster.count(Count.MESSAGES_OVERTAKEN);
            idle();
        } else if (node.host.has(Trouble.FAILING_SERIALIZER) && cluster.oneIn(4)) {
            node.region.handled(entity, Actors.MALFORMED, node.nowNanos());
            idle();
        } else {
            cluster.judge.begins(this, message.content());
            if (node.host.has(Trouble.SLOW_ACTORS)) {
                node.after(cluster.upTo((cluster.oneIn(8) ? 4_000 : 300) * ActorsPlan.MILLI), () -> handle(message));
            } else {
                handle(message);
            }
        }
    }

    private void handle(Delivery<Letter> message) {
        Letter letter = message.content();
        if (node.host.has(Trouble.FAILING_ACTORS) && cluster.oneIn(6)) {
            node.region.handled(entity, THROWN, node.nowNanos());
            end();
            return;
        }
        if (letter.isAsk) {
            reply(message);
        }
        if (letter.origin == null) {
            hasNews = true;
            if (cluster.oneIn(20)) {
                talk();
            }
        }
        boolean isLast = cluster.plan().has(Feature.SHORT_LIVES) && !cluster.isCalm() && cluster.oneIn(40);
        boolean passivates = isLast && !cluster.plan().areWorkers() && cluster.oneIn(2);
        if (passivates) {
            node.region.passivate(entity, node.nowNanos());
        }
        run.hasHandled = true;
        node.region.handled(entity, null, node.nowNanos());
        if (isLast && !passivates) {
            end();
        } else {
            idle();
        }
    }

    private void reply(Delivery<Letter> question) {
        Letter letter = question.content();
        letter.replier = node;
        if (letter.sender == node) {
            node.actors.replied("", letter);
        } else if (question.place().equals(letter.sender.place)) {
            node.region.reply(question, "", letter, Letter.BYTES, node.nowNanos());
        }
    }

    /** Tells and asks the next id, or the other one of its pair. */
    private void talk() {
        int other = cluster.plan().has(Feature.MUTUAL_ASKS) ? id ^ 1 : id + 1;
        if (cluster.plan().has(Feature.ACTORS_ASK) && other < cluster.plan().ids()) {
            if (cluster.oneIn(2)) {
                node.actors.send(other, false, this);
            }
            node.actors.send(other, true, this);
        }
    }

    /** It waits for its asks only if its slot stops. */
    private void beginToStop() {
        waitsToStop = true;
        if (run.isStopping && hasNews) {
            talk();
        }
        endIfAnswered();
    }

    private void endIfAnswered() {
        if (run.isStopping && !asks.isEmpty()) {
            idle();
        } else {
            boolean isSlow = node.host.has(Trouble.SLOW_ACTORS);
            node.after(cluster.upTo((isSlow ? 4_000 : 10) * ActorsPlan.MILLI), this::end);
        }
    }

    /** An ask of this actor has got its answer, or has failed. */
    void resolved(Letter ask, boolean isAnswered) {
        if (asks.remove(ask) && waitsToStop && run.isStopping) {
            cluster.count(isAnswered ? Count.ASKS_OF_STOPPING_ANSWERED : Count.ASKS_OF_STOPPING_FAILED);
            post(this::endIfAnswered);
        }
    }

    private void end() {
        hasEnded = true;
        isBusy = true;
        node.after(cluster.upTo(ActorsPlan.MILLI), () -> node.region.ended(entity, node.nowNanos()));
    }

    @Override
    public String toString() {
        return "id " + id + " at " + node + " under token " + run.token;
    }
}
