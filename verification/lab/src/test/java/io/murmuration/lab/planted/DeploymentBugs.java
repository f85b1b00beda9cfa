package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of foundings, handovers, claims and the end of a cluster. */
final class DeploymentBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("founding", "the proposer asks no witnesses")
                    .at(
                            "bootstrap.TransientBootstrap",
                            "names.removeAll(accepted);",
                            "names.removeAll(accepted); names.retainAll(plan().founders());")
                    .foundBy("ONE_CLUSTER", "PROGRESS"),
            Bug.of("founding", "founders do not wait for a silent address")
                    .at("bootstrap.FoundingPlan", "else if (!silent.isEmpty())", "else if (silent.size() < 0)")
                    .foundBy("ONE_CLUSTER", "PROGRESS"),
            Bug.of("founding", "an instance that returns with its files does not wait for a silent address")
                    .at("bootstrap.Continuity", ".filter(silent -> needsAll)", ".filter(silent -> false)")
                    .foundBy("ONE_CLUSTER"),
            Bug.of("founding", "a new cluster does not continue at the clock")
                    .at(
                            "internal.backup.TransientFounding",
                            "new RevisionContinuation(startMicros, isFinal,",
                            "new RevisionContinuation(1, isFinal,")
                    .foundBy("TOKENS_RISE"),
            Bug.of("handover", "the last voter acknowledges after its backup")
                    .at("group.GroupReplica", "close(\"it was the last voter, and its node stops\");", "")
                    .foundBy("WRITES_KEPT"),
            Bug.of("handover", "a voter that leaves does not wait")
                    .at(
                            "autopilot.Departure",
                            "return step.deed() != Deed.ALONE && isOver(nowNanos) ? STOP : step;",
                            "return step.deed() != Deed.ALONE ? STOP : step;")
                    .foundBy("HANDED_OVER"),
            Bug.of("handover", "a voter overlooks a learner of which gossip has not told it")
                    .at("autopilot.Departure", "STRANGER_NANOS = 3_000_000_000L;", "STRANGER_NANOS = 0;")
                    .foundBy("HANDED_OVER"),
            Bug.of("handover", "the only voter forgets in a crash that the other one was removed")
                    .at("group.GroupReplica", "if (why == null && lastHardState != null) {", "if (false) {")
                    .foundBy("PROGRESS"),
            Bug.of("handover", "a node that leaves does not say so")
                    .at("autopilot.HandoverCore", "node.leaves(Stage.LEAVING);", "")
                    .foundBy("HANDED_OVER"),
            Bug.of("handover", "the autopilot stays busy after a step")
                    .at(
                            "autopilot.AutopilotCore",
                            "failures = failure == null",
                            "busy = true; failures = failure == null")
                    .foundBy("HANDED_OVER", "PROGRESS"),
            Bug.of("handover", "a spare keeps a replica that is too many")
                    .at("autopilot.SpareCore", "node.giveUpReplica(PATIENCE);", "")
                    .foundBy("PROGRESS"),
            Bug.of("handover", "a dead voter is removed without an heir")
                    .at(
                            "autopilot.Autopilot",
                            "notes.add(since + \", and no learner can take its place yet\");",
                            "return because(leave(0, voter), since);")
                    .foundBy("VOTERS_KEPT"),
            Bug.of("arbiter", "a permit outlasts the wait of a claimant")
                    .at("bootstrap.RecordCalls", "MILLI / 20 * 19;", "MILLI * 3;")
                    .foundBy("ONE_CLUSTER"),
            Bug.of("arbiter", "a read gives a permit")
                    .at(
                            "bootstrap.RecordCalls",
                            "return permit.covers(cluster, now);",
                            "return renewed.covers(cluster, now);")
                    .foundBy("ONE_CLUSTER"),
            Bug.of("arbiter", "one of two voters takes over without the record")
                    .at(
                            "bootstrap.Survival",
                            "each.isSealed() && own.equals(last) && calls.isConfirmed()",
                            "each.isSealed()")
                    .foundBy("WRITES_KEPT", "TOKENS_RISE", "ONE_HOLDER", "SOUND", "PROGRESS"),
            Bug.of("arbiter", "a claim forgets the quiet times of the record")
                    .at("bootstrap.ClusterRecord", "next.quiet = former.quiet;", "")
                    .foundBy("ONE_HOLDER"),
            Bug.of("arbiter", "a claim from a backup goes on after a restart")
                    .at("bootstrap.Arbitration", "own.kind() == Kind.UNCLAIMED_COPY", "own.kind() == Kind.SEALED")
                    .foundBy("ORIGIN_NAMED"),
            Bug.of("arbiter", "a cluster from an older backup takes writes before it has its own")
                    .at("bootstrap.ClusterRecord", "owesBackup |= from != null && !hasStore;", "")
                    .foundBy("CHOICE_SAVED"),
            Bug.of("arbiter", "a restored cluster takes writes before it has a backup")
                    .at("bootstrap.Arbitration", "next.owesBackup |= isRestored;", "")
                    .foundBy("CHOICE_SAVED"),
            Bug.of("arbiter", "a node that joins trusts what it has read before")
                    .at("bootstrap.Arbitration", "calls.doubt(now);", "")
                    .foundBy("NO_FALSE_ALARM"),
            Bug.of("arbiter", "the last backup waits until the logs have closed")
                    .at(
                            "life.NodeLife",
                            "last -> save(last, isLast, progress, close)",
                            "last -> stopReplicas(() -> save(last, isLast, progress, close))")
                    .foundBy("BACKUP_FIRST"),
            Bug.of("arbiter", "a node that stops trusts any other leader to save the store")
                    .at("bootstrap.Arbitration", " && record.testedIndex >= index", "")
                    .foundBy("HEIR_CAN_SAVE"),
            Bug.of("arbiter", "the final backup is tried once")
                    .at("life.LastBackup", "? frozen.mayRepeat(isEarly)", "? !frozen.mayRepeat(isEarly)")
                    .foundBy("FINAL_BACKUP_REPEATED"),
            Bug.of("arbiter", "a backup under the mount point counts")
                    .at("internal.backup.AstrayBackup", "if (!written.isAstray()) {", "if (written != null) {")
                    .foundBy("BACKUP_FOUND"),
            Bug.of("arbiter", "each try of a backup leaves one under the mount point")
                    .at(
                            "internal.backup.AstrayBackup",
                            "known == null ? written :",
                            "known == null || known != null ? written :")
                    .foundBy("MOUNT_POINT_LEFT"),
            Bug.of("arbiter", "the last voter does not wait for a volume that is away")
                    .at("life.LastBackup", ": stored.isAstray();", ": false;")
                    .foundBy("FINAL_BACKUP_REPEATED"),
            Bug.of("arbiter", "a restart forgets that a member has found the record")
                    .at("bootstrap.Arbitration", "ownership.recall(note);", "")
                    .foundBy("MOUNT_POINT_LEFT"),
            Bug.of("arbiter", "a node stops when its volume uncovers another store")
                    .at("bootstrap.Ownership", "return isIdle;", "return false;")
                    .foundBy("PROGRESS", "WRITES_KEPT", "SOUND"),
            Bug.of("arbiter", "a cluster enters itself in a copy of its store that has gone on")
                    .at("bootstrap.Ownership", "return Math.abs(ahead) <=", "return ahead >= 0 && ahead <=")
                    .foundBy("MOUNT_POINT_LEFT"),
            Bug.of("arbiter", "a cluster follows a claim that was made on a copy of its record")
                    .at("bootstrap.ClusterRecord", "each.renewals() < renewals - 1", "false")
                    .foundBy("STORE_OUTLASTS_MOUNT"),
            Bug.of("arbiter", "a node that is replaced keeps its files")
                    .at(
                            "life.Generations",
                            "public void superseded(String why) {",
                            "public void superseded(String why) { built = null; if (built == null) return;")
                    .foundBy("PROGRESS", "NO_FALSE_ALARM"));

    private DeploymentBugs() {}
}
