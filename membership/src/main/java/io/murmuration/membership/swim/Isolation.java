package io.murmuration.membership.swim;

/**
 * Detects that this node receives nothing from other members. Its view may then be outdated, and
 * the problem is probably its own. So it neither suspects members nor declares them dead until it
 * receives a packet again. This applies only if there are two or more other members: if the only
 * other member is silent, that member may well be dead.
 */
final class Isolation {

    private final Node node;
    private final MemberTable table;
    private final long afterNanos;
    private long heardAt;

    Isolation(Node node, MemberTable table) {
        this.node = node;
        this.table = table;
        long floor = node.settings.silence().floor().toNanos();
        long probes = 3 * node.settings.probe().interval().toNanos();
        // Earlier than any member can be declared dead.
        this.afterNanos = Math.min(Math.max(probes, floor / 4 * 3), floor / 8 * 7);
    }

    /** Called when this node starts to join, and when it receives a packet of another member. */
    void heard() {
        heardAt = node.runningNanos();
        if (node.isolated) {
            table.isolated(false);
        }
    }

    void tick() {
        if (node.nowNanos() >= nextAt()) {
            table.isolated(!node.isolated);
        }
    }

    long nextAt() {
        int others = table.others().size();
        if (node.isolated) {
            // No packet will end it once all other members were removed.
            return others == 0 ? node.nowNanos() : Node.NEVER;
        }
        return others < 2 ? Node.NEVER : node.nowNanos() + heardAt + afterNanos - node.runningNanos();
    }
}
