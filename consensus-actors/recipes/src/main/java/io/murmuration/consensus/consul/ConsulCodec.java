package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.consul.ConsulResult.Cause;
import io.murmuration.consensus.consul.ConsulResult.Failure;
import io.murmuration.consensus.consul.ConsulStep.Verb;
import java.util.List;
import java.util.stream.IntStream;

/** The bytes of a {@link ConsulRequest} and of its result. */
@SuppressWarnings("EnumOrdinal") // the enums say that they only grow
public final class ConsulCodec {

    /** The number of the command, and of the query for steps that only read. */
    public static final int NUMBER = 35;

    private static final int OPEN = 1;
    private static final int END = 2;
    private static final int STEPS = 3;
    private static final int MOST_RANGES = 8;
    private static final int MOST_NODE_BYTES = 1_024;
    private static final String ID = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
    private static final List<Verb> VERBS = List.of(Verb.values());
    private static final List<Cause> CAUSES = List.of(Cause.values());

    private ConsulCodec() {}

    /** Says whether a text has the form of the id of a session. */
    public static boolean isId(String text) {
        return text.length() == ID.length()
                && IntStream.range(0, ID.length())
                        .allMatch(
                                at -> (ID.charAt(at) == '-' ? "-" : "0123456789abcdef").indexOf(text.charAt(at)) >= 0);
    }

    public static byte[] encode(ConsulRequest request) {
        return StoreFormat.encode(NUMBER, out -> {
            if (request instanceof ConsulRequest.Open open) {
                Bytes checks = open.checks();
                open.session().write(out.u1(OPEN).text(open.id())).i8(open.lease());
                out.flag(checks != null).value(checks == null ? Bytes.EMPTY : checks);
            } else if (request instanceof ConsulRequest.End end) {
                out.u1(END).text(end.id());
            } else if (request instanceof ConsulRequest.Steps steps) {
                out.u1(STEPS).i4(steps.steps().size());
                steps.steps().forEach(step -> write(step, out));
                out.i8(steps.asOf());
            }
        });
    }

    private static void write(ConsulStep step, Output out) {
        out.u1(step.verb().ordinal()).key(step.key()).i4(step.ranges().size());
        step.ranges().forEach(out::range);
        out.value(step.value()).i8(step.flags()).i8(step.index()).text(step.session());
    }

    static ConsulRequest read(Input in) {
        int kind = in.u1();
        ConsulRequest request = switch (kind) {
            case OPEN -> readOpen(in);
            case END -> new ConsulRequest.End(readId(in));
            case STEPS ->
                new ConsulRequest.Steps(in.list(in.count(Limits.OPS, "operations"), ConsulCodec::readStep), in.i8());
            default -> throw StoreFormat.unknown("request of Consul's port", kind);
        };
        in.end();
        return request;
    }

    private static ConsulRequest readOpen(Input in) {
        String id = readId(in);
        ConsulSession session = ConsulSession.read(in);
        Input.check(Bytes.of(session.node()).size() <= MOST_NODE_BYTES, "the name of a node is too long");
        Input.check(session.encode().size() <= Limits.VALUE_BYTES, "the description of a session is too long");
        long lease = in.i8();
        boolean hasChecks = in.flag();
        Bytes checks = in.value();
        return new ConsulRequest.Open(id, session, lease, hasChecks ? checks : null);
    }

    private static String readId(Input in) {
        String id = in.text();
        Input.check(isId(id), "the id of a session is no UUID");
        return id;
    }

    private static ConsulStep readStep(Input in) {
        ConsulStep step = new ConsulStep(
                in.oneOf(VERBS, "verb"),
                in.key(),
                in.list(in.count(MOST_RANGES, "ranges"), Input::range),
                in.value(),
                in.i8(),
                in.i8(),
                in.name());
        Input.check(step.verb().isForTree() || !step.key().isEmpty(), "a key is empty");
        Input.check(!ConsulTxn.isReserved(step.key()), "keys that start with /_ are reserved");
        return step;
    }

    static void write(ConsulResult result, Output out) {
        out.i4(result.entries().size());
        for (ConsulEntry entry : result.entries()) {
            out.key(entry.key()).value(entry.value()).i8(entry.flags()).i8(entry.lockIndex());
            out.text(entry.session()).i8(entry.createIndex()).i8(entry.modifyIndex());
        }
        out.i4(result.failures().size());
        result.failures()
                .forEach(each -> out.u1(each.step()).u1(each.cause().ordinal()).text(each.actual()));
    }

    public static ConsulResult decode(byte[] answer) {
        return StoreFormat.decode(answer, in -> {
            in.i8();
            return new ConsulResult(
                    in.list(in.count(Limits.ENTRIES, "entries"), ConsulCodec::readEntry),
                    in.list(in.count(Limits.OPS, "failures"), ConsulCodec::readFailure));
        });
    }

    private static ConsulEntry readEntry(Input in) {
        return new ConsulEntry(in.key(), in.withLargeValues().value(), in.i8(), in.i8(), in.text(), in.i8(), in.i8());
    }

    private static Failure readFailure(Input in) {
        return new Failure(in.u1(), in.oneOf(CAUSES, "cause"), in.text());
    }
}
