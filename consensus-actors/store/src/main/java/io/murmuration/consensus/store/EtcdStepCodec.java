package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import java.util.List;

/**
 * Byte format of a {@link EtcdStep}, which is the same as a command and as a query, and of its
 * result.
 */
public final class EtcdStepCodec {

    static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int SELECT = 3;
    static final int IF = 4;

    private static final List<EtcdStep.Order> ORDERS = List.of(EtcdStep.Order.values());

    private final Input in;
    private int steps;

    private EtcdStepCodec(Input in) {
        this.in = in;
    }

    /** Returns the command, which is also a query if the step is read-only. */
    public static byte[] encode(EtcdStep step) {
        EtcdStepValidation.checkForm(step);
        return StoreFormat.encode(StoreFormat.STEP, 256, out -> write(step, out));
    }

    private static void write(EtcdStep step, Output out) {
        if (step instanceof EtcdStep.Put put) {
            out.u1(PUT).flag(put.keepsValue()).flag(put.keepsSession()).put(put.op());
        } else if (step instanceof EtcdStep.Delete delete) {
            out.u1(DELETE).flag(delete.op().wantPrevious()).range(delete.op().range());
        } else if (step instanceof EtcdStep.Select select) {
            EtcdStep.Filter filter = select.filter();
            out.u1(SELECT).search(select.op()).u1(ORDERS.indexOf(select.order()));
            out.flag(!filter.isNone());
            if (!filter.isNone()) {
                out.i8(filter.minCreate()).i8(filter.maxCreate());
                out.i8(filter.minMod()).i8(filter.maxMod());
            }
        } else if (step instanceof EtcdStep.If choice) {
            out.u1(IF).guards(choice.guards());
            write(choice.then(), out);
            write(choice.otherwise(), out);
        }
    }

    private static void write(List<EtcdStep> steps, Output out) {
        out.i4(steps.size());
        for (EtcdStep step : steps) {
            write(step, out);
        }
    }

    /** Reads the rest of a command or query, and validates it. */
    static EtcdStep read(Input in) {
        EtcdStep step = new EtcdStepCodec(in.withLargeValues()).step(0);
        EtcdStepValidation.checkForm(step);
        Input.check(!EtcdStepValidation.changesKeyTwice(step), "a key is changed twice in one transaction");
        return step;
    }

    private EtcdStep step(int depth) {
        EtcdStepValidation.checkSize(++steps, depth);
        int kind = in.u1();
        EtcdStep step = switch (kind) {
            case PUT -> {
                boolean keepsValue = in.flag();
                boolean keepsSession = in.flag();
                yield new EtcdStep.Put(in.put(), keepsValue, keepsSession);
            }
            case DELETE -> {
                boolean wantPrevious = in.flag();
                yield new EtcdStep.Delete(new Op.Delete(in.range(), wantPrevious));
            }
            case SELECT ->
                new EtcdStep.Select(
                        in.search(),
                        in.oneOf(ORDERS, "the order of a range query"),
                        in.flag() ? new EtcdStep.Filter(in.i8(), in.i8(), in.i8(), in.i8()) : EtcdStep.Filter.NONE);
            case IF -> new EtcdStep.If(in.guards(), steps(depth + 1), steps(depth + 1));
            default -> throw StoreFormat.unknown("step", kind);
        };
        if (depth == 0) {
            in.end();
        }
        return step;
    }

    private List<EtcdStep> steps(int depth) {
        return in.list(in.count(Limits.OPS, "operations"), same -> step(depth));
    }

    public static EtcdStepResult decode(byte[] answer) {
        return StoreFormat.decode(
                answer,
                input -> new EtcdStepResult(
                        input.i8(),
                        input.list(input.count(Limits.STEPS, "results"), Input::flag),
                        input.list(input.count(Limits.STEPS, "results"), StoreCodec::result)));
    }
}
