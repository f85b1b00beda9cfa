package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.store.EtcdStep;
import io.murmuration.consensus.store.EtcdStepResult;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Fetches what a full response of the store has left out of a read-only step, page by page at its
 * revision. Pages are in the order of keys; other orders are made here. It runs on the port's
 * thread, and stops when the call ends.
 */
final class WholeRead {

    /** Heap of an entry in addition to its key and value, here and as a message. */
    private static final int ENTRY_BYTES = 256;

    /** How often a read begins again because the store has compacted its revision meanwhile. */
    static final int RESTARTS = 3;

    private final EtcdCall call;
    private final Kv kv;
    private final EtcdStep step;
    private final ReadMode mode;
    private final long mostBytes;
    private final CompletableFuture<EtcdStepResult> whole = new CompletableFuture<>();
    private final List<OpResult> results = new ArrayList<>();
    private List<EtcdStep.Select> selects = List.of();
    private List<KeyValue> entries = new ArrayList<>();
    private EtcdStepResult first;
    private int restarts;
    private long bytes;

    private WholeRead(EtcdCall call, EtcdStep step, ReadMode mode, EtcdStepResult first, long mostBytes) {
        this.call = call;
        this.kv = call.coordination().kv();
        this.step = step;
        this.mode = mode;
        this.first = first;
        this.mostBytes = mostBytes;
    }

    /** Says whether a response of the store lacks entries that the step asks for. */
    static boolean isCut(EtcdStep step, EtcdStepResult first) {
        List<EtcdStep.Select> selects = selects(step, first);
        for (int i = 0; i < selects.size(); i++) {
            if (isCut(selects.get(i), (OpResult.Found) first.results().get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the result with all entries that the step asks for, which take so much at most. */
    static CompletableFuture<EtcdStepResult> of(
            EtcdCall call, EtcdStep step, ReadMode mode, EtcdStepResult first, long mostBytes) {
        WholeRead read = new WholeRead(call, step, mode, first, mostBytes);
        read.begin(first);
        return read.whole;
    }

    private static List<EtcdStep.Select> selects(EtcdStep step, EtcdStepResult result) {
        List<EtcdStep.Select> selects = new ArrayList<>(result.results().size());
        addSelects(step, result.held().iterator(), selects);
        return selects;
    }

    private static void addSelects(EtcdStep step, Iterator<Boolean> held, List<EtcdStep.Select> selects) {
        if (step instanceof EtcdStep.If choice) {
            (held.next() ? choice.then() : choice.otherwise()).forEach(each -> addSelects(each, held, selects));
        } else {
            selects.add((EtcdStep.Select) step);
        }
    }

    private static boolean isCut(EtcdStep.Select select, OpResult.Found found) {
        return found.more() && select.wantsMoreThan(found.entries().size());
    }

    private void begin(EtcdStepResult answer) {
        first = answer;
        selects = selects(step, answer);
        results.clear();
        bytes = 0;
        nextSelect();
    }

    private void nextSelect() {
        while (results.size() < selects.size()) {
            OpResult.Found found = firstPage();
            count(bytesOf(found.entries()));
            if (isCut(select(), found)) {
                entries = new ArrayList<>(found.entries());
                fetch(rest(select().op().range(), entries, arePagesDescending()));
                return;
            }
            results.add(found);
        }
        whole.complete(new EtcdStepResult(first.revision(), first.held(), results));
    }

    private EtcdStep.Select select() {
        return selects.get(results.size());
    }

    private OpResult.Found firstPage() {
        return (OpResult.Found) first.results().get(results.size());
    }

    private boolean isInKeyOrder() {
        return select().order() == EtcdStep.Order.KEY;
    }

    private boolean arePagesDescending() {
        return isInKeyOrder() && select().op().descending();
    }

    /** Returns what follows a page in its range. */
    static KeyRange rest(KeyRange range, List<KeyValue> page, boolean descending) {
        if (page.isEmpty()) {
            return range;
        }
        Bytes last = page.get(page.size() - 1).key();
        if (descending) {
            return new KeyRange(range.from(), last);
        }
        Bytes next = (last.size() < Limits.KEY_BYTES ? KeyRange.single(last) : KeyRange.prefix(last)).to();
        return next == null ? new KeyRange(last, last) : new KeyRange(next, range.to());
    }

    private void fetch(KeyRange range) {
        Op.Range op = select().op();
        Op.Range page = new Op.Range(
                range,
                op.revision() == 0 ? first.revision() : op.revision(),
                isInKeyOrder() && op.limit() > 0 ? op.limit() - entries.size() : 0,
                op.keysOnly() && select().order() != EtcdStep.Order.VALUE,
                false,
                arePagesDescending());
        EtcdStep.Select next = new EtcdStep.Select(page, EtcdStep.Order.KEY, select().filter());
        var _ = kv.findEtcdStep(next, new ReadMode.AtLeast(first.revision()))
                .whenComplete((answer, failure) -> call.execute(() -> {
                    if (failure == null) {
                        take(range, (OpResult.Found) answer.results().get(0));
                    } else if (KvService.reasonOf(failure) == Reason.COMPACTED && restarts++ < RESTARTS) {
                        call.then(kv.findEtcdStep(step, mode), this::begin);
                    } else {
                        throw errorOf(op, failure);
                    }
                }));
    }

    /** A client that has named no revision is not told that one is compacted. */
    static EtcdException errorOf(Op.Range op, Throwable failure) {
        return op.revision() == 0 && KvService.reasonOf(failure) == Reason.COMPACTED
                ? new EtcdException(Code.UNAVAILABLE, "murmuration: the store was compacted during the read: repeat it")
                : EtcdException.of(failure);
    }

    private void take(KeyRange range, OpResult.Found page) {
        int limit = select().op().limit();
        entries.addAll(page.entries());
        long added = bytesOf(page.entries());
        boolean isLast = !page.more() || (isInKeyOrder() && entries.size() == limit);
        boolean more = page.more();
        if (!isInKeyOrder() && (isLast || (limit > 0 && entries.size() > limit))) {
            entries.sort(select().comparator());
            // One entry beyond the limit stays until the end, where it says that there are more.
            more = limit > 0 && entries.size() > limit;
            List<KeyValue> beyond =
                    entries.subList(!more ? entries.size() : isLast ? limit : limit + 1, entries.size());
            added -= bytesOf(beyond);
            beyond.clear();
        }
        count(added);
        if (isLast) {
            results.add(new OpResult.Found(entries, firstPage().count(), more));
            nextSelect();
        } else {
            fetch(rest(range, page.entries(), arePagesDescending()));
        }
    }

    private void count(long more) {
        bytes += more;
        if (bytes > mostBytes) {
            throw new EtcdException(
                    Code.RESOURCE_EXHAUSTED,
                    "murmuration: a response that is sorted, or of a transaction, has more than the " + mostBytes
                            + " bytes that this node's heap allows: read the range alone and in the order of keys");
        }
    }

    private static long bytesOf(List<KeyValue> some) {
        return some.stream()
                .mapToLong(entry ->
                        ENTRY_BYTES + entry.key().size() + entry.value().size())
                .sum();
    }
}
