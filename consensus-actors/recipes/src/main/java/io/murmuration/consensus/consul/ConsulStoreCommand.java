package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.consul.ConsulStep.Verb;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;
import java.util.List;

/** Applies a {@link ConsulRequest}. */
public final class ConsulStoreCommand implements StoreCommand {

    private final ConsulRequest request;
    private final ConsulTable table;
    private final KeyRange ofRoot;

    /**
     * @param ofRoot keys that only nodes and the role root may write. The port checks the rights of
     *     its clients
     */
    public ConsulStoreCommand(Input in, ConsulTable table, KeyRange ofRoot) {
        request = ConsulCodec.read(in);
        this.table = table;
        this.ofRoot = ofRoot;
    }

    /** Returns steps that only read as a query. */
    public StoreQuery asQuery() {
        Input.check(!request.writes(), "a query of Consul's port writes");
        return new StoreQuery(this::needs, answer -> ConsulCodec.write(run(0), answer));
    }

    @Override
    public int level() {
        return FeatureLevel.CONSUL_SESSIONS;
    }

    @Override
    public RequiredRights needs() {
        return new RequiredRights("write", "for Consul's port").write(ofRoot);
    }

    private List<ConsulStep> steps() {
        return request instanceof ConsulRequest.Steps steps ? steps.steps() : List.of();
    }

    /** Returns for how long the sender may rely on the locks that it gets. */
    public long reliedMillis() {
        long most = 0;
        for (ConsulStep step : steps()) {
            ConsulSession session = step.verb() == Verb.LOCK ? table.session(step.session()) : null;
            most = Math.max(most, session == null ? 0 : session.reliedMillis());
        }
        return most;
    }

    /** A full store has room for sessions and small locks, as their holders may want to delete. */
    @Override
    public Growth growth(boolean overfull) {
        if (request instanceof ConsulRequest.Open open) {
            Bytes checks = open.checks();
            int valueBytes = open.session().encode().size() + (checks == null ? 0 : checks.size());
            Bytes key = SessionKeys.checked(open.session().node(), open.id());
            return Growth.of(2 * Growth.ofKey(key.size(), 0, true) + valueBytes, reserveFor(valueBytes));
        }
        long bytes = 0;
        long answerBytes = 0;
        for (ConsulStep step : steps()) {
            if (step.verb().sets()) {
                bytes += growthOf(step.key(), step.value().size(), overfull);
                bytes += step.flags() == 0 ? 0 : growthOf(Beside.FLAGS.of(step.key()), 0, false);
                bytes += step.verb() == Verb.LOCK ? growthOf(Beside.LOCK.of(step.key()), KeyLock.BYTES, false) : 0;
            } else if (step.verb() == Verb.GET || step.verb() == Verb.GET_OR_EMPTY) {
                KeyValue entry = table.keys().get(step.key());
                answerBytes += entry == null ? 0 : entry.value().size();
            } else if (step.verb() == Verb.GET_TREE) {
                answerBytes += Limits.ANSWER_BYTES;
            }
        }
        answerBytes = Math.min(Limits.ANSWER_BYTES, answerBytes);
        if (steps().size() != 1 || steps().get(0).value().size() > Reserve.LEASED_VALUE_BYTES) {
            return new Growth(bytes, Reserve.NONE, answerBytes);
        }
        ConsulStep only = steps().get(0);
        if (only.verb() == Verb.LOCK || only.verb() == Verb.UNLOCK) {
            return growthOfLock(only, bytes);
        }
        boolean isSemaphore = only.verb() == Verb.CAS && only.flags() == ConsulStep.SEMAPHORE_FLAGS;
        return new Growth(bytes, isSemaphore ? Reserve.WORK : Reserve.NONE, answerBytes);
    }

    /**
     * Only what ends with the session may use the reserve for leased keys, or released keys would
     * use it up for good. Consul's own recipes delete their keys, so these have more room than
     * others that stay.
     */
    private Growth growthOfLock(ConsulStep step, long bytes) {
        ConsulSession session = table.session(step.session());
        boolean deletes = session != null && session.deletes();
        boolean isRecipe = step.flags() == ConsulStep.LOCK_FLAGS || step.flags() == ConsulStep.SEMAPHORE_FLAGS;
        Reserve staying = isRecipe ? Reserve.WORK : Reserve.RELEASED_KEYS;
        KeyValue lock = table.keys().get(Beside.LOCK.of(step.key()));
        if (step.verb() == Verb.UNLOCK) {
            // This release keeps a key that would have ended with its session.
            boolean keeps = deletes && KeyLock.of(lock).holder().equals(step.session());
            return Growth.of(keeps ? bytes + Growth.ofKey(step.key().size(), 0, false) : bytes, staying);
        }
        boolean addsOnlyHolder =
                lock != null && bytes <= KeyLock.BYTES - lock.value().size();
        return Growth.of(bytes, deletes || addsOnlyHolder ? Reserve.LEASED_KEYS : staying);
    }

    private static Reserve reserveFor(int valueBytes) {
        return valueBytes <= Reserve.LEASED_VALUE_BYTES ? Reserve.LEASED_KEYS : Reserve.NONE;
    }

    private long growthOf(Bytes key, int valueBytes, boolean overfull) {
        KeyValue before = table.keys().get(key);
        return before == null || (overfull && valueBytes > Reserve.LEASED_VALUE_BYTES)
                ? Growth.ofKey(key.size(), valueBytes, false)
                : Math.max(0, valueBytes - before.value().size());
    }

    @Override
    public void apply(Applied at, Output answer) {
        ConsulCodec.write(run(at.logNanos()), answer);
    }

    private ConsulResult run(long logNanos) {
        if (request instanceof ConsulRequest.Steps steps) {
            return new ConsulTxn(table, logNanos).run(steps);
        } else if (request instanceof ConsulRequest.Open open) {
            return table.open(open);
        }
        table.end(((ConsulRequest.End) request).id(), logNanos, false);
        return ConsulResult.DONE;
    }
}
