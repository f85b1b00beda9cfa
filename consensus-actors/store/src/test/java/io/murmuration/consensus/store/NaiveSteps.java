package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs steps one after the other on copies of a map, one for each revision. */
final class NaiveSteps {

    private static final Bytes RESERVED = Bytes.of("/_");

    private final List<TreeMap<Bytes, KeyValue>> revisions = new ArrayList<>(List.of(new TreeMap<>()));
    private TreeMap<Bytes, KeyValue> now = new TreeMap<>();

    long revision() {
        return revisions.size() - 1L;
    }

    EtcdStepResult run(EtcdStep step) {
        TreeMap<Bytes, KeyValue> before = revisions.get((int) revision());
        now = new TreeMap<>(before);
        List<Boolean> held = new ArrayList<>();
        List<OpResult> results = new ArrayList<>();
        run(step, before, held, results);
        if (!now.equals(before)) {
            revisions.add(now);
        }
        return new EtcdStepResult(revision(), held, results);
    }

    private void run(EtcdStep step, Map<Bytes, KeyValue> before, List<Boolean> held, List<OpResult> results) {
        switch (step) {
            case EtcdStep.If choice -> {
                boolean holds = choice.guards().stream().allMatch(guard -> holds(guard, in(guard.range(), before)));
                held.add(holds);
                (holds ? choice.then() : choice.otherwise()).forEach(each -> run(each, before, held, results));
            }
            case EtcdStep.Put put -> results.add(put(put));
            case EtcdStep.Delete delete -> {
                List<KeyValue> found = in(delete.op().range(), now);
                found.forEach(entry -> now.remove(entry.key()));
                results.add(new OpResult.Deleted(found.size(), delete.op().wantPrevious() ? found : List.of()));
            }
            default -> results.add(select((EtcdStep.Select) step));
        }
    }

    private static List<KeyValue> in(KeyRange range, Map<Bytes, KeyValue> keys) {
        return keys.values().stream()
                .filter(entry -> range.contains(entry.key()))
                .filter(entry ->
                        range.from().startsWith(RESERVED) || !entry.key().startsWith(RESERVED))
                .toList();
    }

    private static boolean holds(Compare guard, List<KeyValue> found) {
        if (found.isEmpty()) {
            return guard.target() != Compare.Target.VALUE
                    && holds(guard, List.of(new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0)));
        }
        return found.stream()
                .map(entry -> switch (guard.target()) {
                    case VALUE -> entry.value().compareTo(guard.value());
                    case VERSION -> Long.compare(entry.version(), guard.number());
                    case CREATE_REVISION -> Long.compare(entry.createRevision(), guard.number());
                    case MOD_REVISION -> Long.compare(entry.modRevision(), guard.number());
                    case SESSION, HOLDS -> Long.compare(entry.session(), guard.number());
                })
                .allMatch(order -> switch (guard.relation()) {
                    case EQUAL -> order == 0;
                    case NOT_EQUAL -> order != 0;
                    case LESS -> order < 0;
                    case GREATER -> order > 0;
                });
    }

    private OpResult put(EtcdStep.Put put) {
        Op.Put op = put.op();
        long next = revision() + 1;
        KeyValue old = now.getOrDefault(op.key(), new KeyValue(op.key(), Bytes.EMPTY, next, 0, 0, 0));
        if (old.version() == 0 && (put.keepsValue() || put.keepsSession())) {
            throw CoordinationException.refused(Reason.STALE_VERSION, "no such key");
        }
        Bytes value = put.keepsValue() ? old.value() : op.value();
        long session = put.keepsSession() ? old.session() : op.session();
        now.put(op.key(), new KeyValue(op.key(), value, old.createRevision(), next, old.version() + 1, session));
        return new OpResult.Put(Bytes.EMPTY, op.wantPrevious() && old.version() > 0 ? old : null);
    }

    private OpResult select(EtcdStep.Select select) {
        Op.Range op = select.op();
        EtcdStep.Filter filter = select.filter();
        List<KeyValue> all = in(op.range(), op.revision() == 0 ? now : revisions.get((int) op.revision()));
        Comparator<KeyValue> order = switch (select.order()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        List<KeyValue> found = (op.countOnly() ? Stream.<KeyValue>empty() : all.stream())
                .filter(entry -> entry.createRevision() >= filter.minCreate() && entry.modRevision() >= filter.minMod())
                .filter(entry -> filter.maxCreate() == 0 || entry.createRevision() <= filter.maxCreate())
                .filter(entry -> filter.maxMod() == 0 || entry.modRevision() <= filter.maxMod())
                .sorted(op.descending() ? order.reversed() : order)
                .map(entry -> op.keysOnly() ? withoutValue(entry) : entry)
                .toList();
        int taken = op.limit() == 0 ? found.size() : Math.min(op.limit(), found.size());
        return new OpResult.Found(found.subList(0, taken), all.size(), taken < found.size());
    }

    private static KeyValue withoutValue(KeyValue entry) {
        return new KeyValue(
                entry.key(),
                Bytes.EMPTY,
                entry.createRevision(),
                entry.modRevision(),
                entry.version(),
                entry.session());
    }
}
