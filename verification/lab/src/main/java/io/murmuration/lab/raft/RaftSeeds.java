package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.Role;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedSimulator;
import io.murmuration.lab.simulation.Tally;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Simulates Raft groups. */
public final class RaftSeeds extends SeedSimulator {

    /** A change of a replica's role. */
    record RoleChange(Role from, Role to) {}

    private static final List<RoleChange> EXPECTED_CHANGES = List.of(
            new RoleChange(Role.FOLLOWER, Role.PRE_CANDIDATE),
            new RoleChange(Role.FOLLOWER, Role.CANDIDATE),
            new RoleChange(Role.PRE_CANDIDATE, Role.FOLLOWER),
            new RoleChange(Role.PRE_CANDIDATE, Role.CANDIDATE),
            new RoleChange(Role.CANDIDATE, Role.FOLLOWER),
            new RoleChange(Role.CANDIDATE, Role.LEADER),
            new RoleChange(Role.LEADER, Role.FOLLOWER));

    public RaftSeeds() {
        super("raft", 300);
    }

    @Override
    protected Plan<?> draw(long seed) {
        return RaftPlan.draw(seed);
    }

    @Override
    protected Map<String, Long> figures(Tally tally) {
        Map<String, Long> figures = new LinkedHashMap<>();
        put(figures, tally, "", Tally.Common.values());
        put(figures, tally, "", Count.values());
        put(figures, tally, "fault_", RaftFault.values());
        put(figures, tally, "message_", RaftMessage.Kind.values());
        for (Role from : Role.values()) {
            for (Role to : Role.values()) {
                long times = tally.get(new RoleChange(from, to));
                if (times > 0) {
                    figures.put("role_" + name(from) + "_to_" + name(to), times);
                }
            }
        }
        return figures;
    }

    private static void put(Map<String, Long> figures, Tally tally, String prefix, Enum<?>... counters) {
        for (Enum<?> counter : counters) {
            figures.put(prefix + name(counter), tally.get(counter));
        }
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    @Override
    protected List<String> missing(Tally tally) {
        Map<Object, String> expected = new LinkedHashMap<>();
        for (RaftFault fault : RaftFault.values()) {
            expected.put(fault, "fault " + fault);
        }
        for (RaftMessage.Kind kind : RaftMessage.Kind.values()) {
            expected.put(kind, "message " + kind);
        }
        EXPECTED_CHANGES.forEach(each -> expected.put(each, "change of role " + each.from + " to " + each.to));
        for (Tally.Common count : Tally.Common.values()) {
            expected.put(count, count.name());
        }
        for (Count count : Count.values()) {
            expected.put(count, count.name());
        }
        expected.keySet().removeIf(what -> tally.get(what) > 0);
        return List.copyOf(expected.values());
    }
}
