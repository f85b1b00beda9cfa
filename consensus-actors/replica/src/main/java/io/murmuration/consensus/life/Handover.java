package io.murmuration.consensus.life;

import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.autopilot.HandoverCore.Outcome;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.life.NodeProcess.Level;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs one {@link HandoverCore} for a node. */
final class Handover implements HandoverCore.Node {

    private final NodeLife life;
    private final NodeProcess process;
    private final HandoverCore core;
    private final List<Consumer<Outcome>> waiting = new ArrayList<>();
    private Runnable progress = () -> {};
    private @Nullable Outcome outcome;

    Handover(NodeLife life, Duration patience) {
        this.life = life;
        process = life.process;
        core = new HandoverCore(this, life.settings.goal(), patience);
    }

    void begin() {
        core.begin(process.nowNanos());
    }

    /** The node needs the store no longer. Until now, a last voter would still hand over. */
    void await(Runnable extended, Consumer<Outcome> then) {
        progress = extended;
        core.await();
        if (outcome == null) {
            waiting.add(then);
        } else {
            then.accept(outcome);
        }
    }

    /** Ends the handover where it is. */
    Outcome end() {
        core.end();
        return Objects.requireNonNull(outcome);
    }

    long outageNanos() {
        return core.outageNanos();
    }

    @Override
    public void ended(Outcome reached) {
        outcome = reached;
        waiting.forEach(each -> each.accept(reached));
    }

    @Override
    public MembershipView view() {
        return process.view();
    }

    @Override
    public HandoverCore.@Nullable Replicas replicas() {
        return life.replicas();
    }

    @Override
    public boolean isFounding() {
        return life.hasAccepted();
    }

    @Override
    public boolean isStarting() {
        return life.isStarting();
    }

    @Override
    public boolean isNew(Member undeclared) {
        return life.isNew(undeclared);
    }

    @Override
    public void leaves(Stage stage) {
        life.reach(stage);
    }

    @Override
    public void after(Duration delay, LongConsumer input) {
        process.after(delay, () -> input.accept(process.nowNanos()));
    }

    @Override
    public void keepVote(Consumer<Boolean> then) {
        HandoverCore.Replicas replicas = life.replicas();
        if (replicas == null || life.stays()) {
            then.accept(false);
        } else {
            replicas.keepVote(then);
        }
    }

    @Override
    public boolean canSave() {
        Generations generations = life.generationsInStop();
        return generations != null && generations.canSave();
    }

    @Override
    public long termOfHeirAfter(long index) {
        Generations generations = life.generationsInStop();
        return generations == null ? 0 : generations.termOfHeirAfter(index);
    }

    @Override
    public boolean awaitsArbiter() {
        Generations generations = life.generationsInStop();
        return generations != null && generations.awaitsArbiter();
    }

    @Override
    public boolean hasSaved() {
        Generations generations = life.generationsInStop();
        return generations == null || generations.hasSaved();
    }

    @Override
    public boolean missesRecord() {
        Generations generations = life.generationsInStop();
        return generations != null && generations.missesRecord();
    }

    @Override
    public void saveAhead() {
        Generations generations = life.generationsInStop();
        if (generations != null) {
            generations.saveAhead();
        }
    }

    @Override
    public boolean isSaving() {
        Generations generations = life.generationsInStop();
        return generations != null && generations.isSaving();
    }

    @Override
    public void notSaved() {
        process.log(
                Level.ERROR,
                "this node keeps its files, as no backup has all of them, and no heir has shown that it can save them:"
                        + " if the other instances are lost, start this one before any new one");
    }

    @Override
    public void extended() {
        progress.run();
    }

    @Override
    public void waits(String group, String reason) {
        process.log(Level.INFO, "waiting to leave: group=" + group + " reason=" + reason);
    }

    @Override
    public void notRelieved(String group, String reason) {
        process.log(Level.WARN, "this node leaves without a handover: group=" + group + " reason=" + reason);
    }

    @Override
    public void lastOf(String group) {
        process.log(Level.INFO, "no other instance has taken this group over: group=" + group);
    }
}
