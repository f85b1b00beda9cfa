package io.murmuration.consul.internal.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.consul.ConsulRequest;
import io.murmuration.consensus.consul.ConsulResult;
import io.murmuration.consensus.consul.ConsulResult.Cause;
import io.murmuration.consensus.consul.ConsulResult.Failure;
import io.murmuration.consensus.consul.ConsulStep;
import io.murmuration.consensus.consul.ConsulStep.Verb;
import io.murmuration.consensus.consul.SessionKeys;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.Datacenters;
import io.murmuration.consul.internal.rights.Sender;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Consul's transactions on keys. A lock or a release is one of them. For the port's thread. */
final class Transactions {

    private static final int ID_LENGTH = 36;
    private static final Map<String, Verb> VERBS = Stream.of(Verb.values())
            .collect(Collectors.toMap(
                    verb -> verb.name().toLowerCase(Locale.ROOT).replace('_', '-'), verb -> verb));

    private final Kv kv;
    private final PortThread thread;
    private final Datacenters datacenters;

    Transactions(Kv kv, PortThread thread, Datacenters datacenters) {
        this.kv = kv;
        this.thread = thread;
        this.datacenters = datacenters;
    }

    static void checkSettable(Bytes key) {
        Refusal.require(key.utf8().chars().noneMatch(Character::isISOControl), "the key has a control character");
    }

    /** Returns a session as the store names it. A longer text than an id stays no id. */
    static String sessionId(String text) {
        return text.length() > ID_LENGTH ? text.substring(0, ID_LENGTH) + "..." : text.toLowerCase(Locale.ROOT);
    }

    CompletionStage<Answer> answer(Request request, Sender sender) {
        JsonNode operations = Json.read(request.body().toArray());
        Refusal.require(operations.isArray(), "Failed to parse body: an array of operations is expected");
        if (operations.size() > Limits.OPS) {
            throw new Refusal(
                    413, "Transaction contains too many operations (" + operations.size() + " > " + Limits.OPS + ")");
        }
        List<ConsulStep> steps = new ArrayList<>();
        for (JsonNode operation : operations) {
            Fields fields = new Fields(operation);
            if (fields.has("Node", "Service", "Check", "Session", "Intention")) {
                throw Refusal.unsupported("transactions on other things than keys", "");
            } else if (fields.object("KV").isObject()) {
                Fields step = new Fields(fields.object("KV"));
                String wrong = whyWrong(step);
                if (!wrong.isEmpty()) {
                    return CompletableFuture.completedStage(failed(Json.array().add(error(steps.size(), wrong))));
                }
                steps.add(read(step));
                step.refuseUnread("Value");
            }
            fields.refuseUnread();
        }
        return datacenters
                .siteOf(request)
                .thenCompose(site -> {
                    Refusal.require(site.isEmpty(), "the keys of " + site + " are a copy here: send it to that site");
                    return sender.hasRole();
                })
                .thenCompose(allowed -> allowed(sender, steps))
                .thenCompose(allowed -> run(steps, request, sender))
                .thenApply(result -> answer(steps, result));
    }

    private static String whyWrong(Fields step) {
        Verb verb = VERBS.get(step.text("Verb"));
        if (verb == null) {
            return "unknown KV verb " + Refusal.quoted(step.text("Verb"));
        } else if (step.text("Key").isEmpty() && !verb.isForTree()) {
            return "Must provide key";
        } else if ((verb == Verb.LOCK || verb == Verb.UNLOCK)
                && step.text("Session").isEmpty()) {
            return "missing session";
        }
        return new Selection(Bytes.EMPTY, Bytes.of(step.text("Key")), false).isHidden()
                ? "keys that start with /_ or murmuration/ are reserved"
                : "";
    }

    private static ConsulStep read(Fields step) {
        Verb verb = VERBS.getOrDefault(step.text("Verb"), Verb.GET);
        Bytes key = Bytes.of(step.text("Key"));
        for (String scope : List.of(step.text("Namespace"), step.text("Partition"))) {
            if (!scope.isEmpty() && !scope.equals("default")) {
                throw Refusal.unsupported("namespaces and partitions", "");
            }
        }
        if (verb.sets()) {
            checkSettable(key);
        }
        return new ConsulStep(
                verb,
                key,
                verb.isForTree() ? new Selection(Bytes.EMPTY, key, true).ranges() : List.of(),
                verb.sets() ? decode(step.text("Value")) : Bytes.EMPTY,
                step.unsigned("Flags"),
                step.unsigned("Index"),
                sessionId(step.text("Session")));
    }

    /** As in Go, line breaks do not count. The command base64 writes them. */
    private static Bytes decode(String value) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(value.replace("\r", "").replace("\n", "")));
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "Failed to parse body: Value is not in Base64");
        }
    }

    private static List<KeyRange> rangesOf(ConsulStep step) {
        return step.verb().isForTree() ? step.ranges() : List.of(KeyRange.single(step.key()));
    }

    private static CompletionStage<Void> allowed(Sender sender, List<ConsulStep> steps) {
        CompletionStage<Void> allowed = PortThread.done();
        if (sender.mayAll()) {
            return allowed;
        }
        for (boolean writes : List.of(true, false)) {
            List<KeyRange> ranges = steps.stream()
                    .filter(step -> step.verb().writes() == writes)
                    .flatMap(step -> rangesOf(step).stream())
                    .distinct()
                    .toList();
            for (int from = 0; from < ranges.size(); from += Limits.OPS) {
                List<KeyRange> some = ranges.subList(from, Math.min(ranges.size(), from + Limits.OPS));
                allowed = allowed.thenCompose(before -> writes ? sender.mayWrite(some) : sender.mayRead(some));
            }
        }
        return allowed;
    }

    /** Runs steps to which the sender has the rights. */
    CompletionStage<ConsulResult> run(List<ConsulStep> steps, Request request, Sender sender) {
        boolean hasLocks = steps.stream().anyMatch(step -> step.verb() == Verb.LOCK || step.verb() == Verb.UNLOCK);
        return (hasLocks ? whileWanted(request) : CompletableFuture.completedStage(0L))
                .thenCompose(asOf -> thread.take(kv.askConsul(new ConsulRequest.Steps(steps, asOf))))
                .thenCompose(result -> {
                    if (result.failures().stream().anyMatch(failure -> failure.cause() == Cause.OVERTAKEN)) {
                        return run(steps, request, sender);
                    } else if (result.failures().isEmpty()) {
                        steps.forEach(step -> note(step, sender));
                    }
                    return CompletableFuture.completedStage(result);
                });
    }

    /**
     * Returns a revision that the store had while the client still waited. A client that gives a
     * release up may get the lock again at another node, and that release must not free it then.
     * Nor must an acquire that was given up take a lock that the client has released since.
     * After a pause, this node reads the request first and the end of its connection later.
     */
    private CompletionStage<Long> whileWanted(Request request) {
        return kv.find(Op.Range.of(SessionKeys.SESSIONS), ReadMode.LINEARIZABLE)
                .thenCompose(read -> thread.afterInput().thenApply(now -> {
                    if (request.gone().isDone()) {
                        throw new Refusal(500, "the lock is not changed: the connection or the port has closed");
                    }
                    return read.revision();
                }));
    }

    private static void note(ConsulStep step, Sender sender) {
        if (step.verb().writes() && !sender.mayAll()) {
            KeyRange keys = step.verb().isForTree() ? KeyRange.prefix(step.key()) : KeyRange.single(step.key());
            sender.did(step.verb().sets() ? "put" : "delete", Area.describe(keys));
        }
    }

    private static Answer answer(List<ConsulStep> steps, ConsulResult result) {
        if (!result.failures().isEmpty()) {
            ArrayNode errors = Json.array();
            result.failures().forEach(each -> errors.add(error(each.step(), explain(steps.get(each.step()), each))));
            return failed(errors);
        }
        ObjectNode json = Json.object();
        ArrayNode results = json.putArray("Results");
        result.entries().forEach(entry -> results.addObject().set("KV", Found.json(entry)));
        return Answer.json(json.putNull("Errors"));
    }

    private static ObjectNode error(int step, String what) {
        return Json.object().put("OpIndex", step).put("What", what);
    }

    private static Answer failed(ArrayNode errors) {
        ObjectNode json = Json.object().putNull("Results");
        json.set("Errors", errors);
        return Answer.json(json).withStatus(409);
    }

    /** Clients such as Vault and Patroni know a failure by Consul's words for it. */
    static String explain(ConsulStep step, Failure failure) {
        String key = Refusal.quoted(step.key().utf8());
        String session = Refusal.quoted(step.session());
        boolean isMissing = failure.cause() == Cause.NO_KEY;
        return switch (step.verb()) {
            case LOCK ->
                switch (failure.cause()) {
                    case NO_SESSION -> "invalid session " + session;
                    case DELAYED -> "failed to lock key " + key + " due to lock delay";
                    default -> "failed to lock key " + key + ", lock is already held";
                };
            case UNLOCK -> "failed to unlock key " + key + ", lock isn't held, or is held by another session";
            case CAS -> "failed to set key " + key + ", index is stale";
            case DELETE_CAS -> "failed to delete key " + key + ", index is stale";
            case CHECK_SESSION ->
                isMissing
                        ? "failed to check session, key " + key + " doesn't exist"
                        : "failed session check for key " + key + ", current session "
                                + Refusal.quoted(failure.actual()) + " != " + session;
            case CHECK_INDEX ->
                isMissing
                        ? "failed to check index, key " + key + " doesn't exist"
                        : "failed index check for key " + key + ", current modify index " + failure.actual() + " != "
                                + Long.toUnsignedString(step.index());
            default -> "key " + key + (isMissing ? " doesn't exist" : " exists");
        };
    }
}
