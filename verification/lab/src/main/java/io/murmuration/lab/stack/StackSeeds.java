package io.murmuration.lab.stack;

import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Simulates clusters with the whole stack. */
public final class StackSeeds extends SeedSimulator {

    /** Messages that the product's groups do not send: clients go to the leader themselves. */
    private static final EnumSet<RaftMessage.Kind> NEVER_SENT = EnumSet.of(
            RaftMessage.Kind.PROPOSE, RaftMessage.Kind.TRANSFER_LEADERSHIP, RaftMessage.Kind.STORAGE_APPENDED);

    /** These are for a node or the group of an application. The simulator has only the store. */
    private static final Set<Class<?>> ELSEWHERE =
            Set.of(Request.Decommission.class, Request.Recover.class, Request.CopyState.class);

    public StackSeeds() {
        super("stack", 150);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return StackPlan.draw(seed);
    }

    @Override
    protected Map<String, Long> figures(Tally tally) {
        Map<String, Long> figures = new TreeMap<>();
        put(figures, tally, "", Set.of(Tally.Common.values()));
        put(figures, tally, "", EnumSet.allOf(Count.class));
        put(figures, tally, "fault_", EnumSet.allOf(StackFault.class));
        put(figures, tally, "message_", EnumSet.complementOf(NEVER_SENT));
        for (Class<?> sealed : List.of(Request.class, Response.class)) {
            for (Class<?> kind : sealed.getPermittedSubclasses()) {
                if (sealed.isAssignableFrom(kind) && !ELSEWHERE.contains(kind)) {
                    String prefix = sealed.getSimpleName().toLowerCase(Locale.ROOT) + "_";
                    figures.put(prefix + kind.getSimpleName(), tally.get(kind));
                }
            }
        }
        return figures;
    }

    private static void put(Map<String, Long> figures, Tally tally, String prefix, Set<? extends Enum<?>> counters) {
        counters.forEach(each -> figures.put(prefix + each.name().toLowerCase(Locale.ROOT), tally.get(each)));
    }
}
