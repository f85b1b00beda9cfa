package io.murmuration.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.raft.ConfigChange.Change;
import io.murmuration.consensus.raft.ConfigChange.ChangeType;
import io.murmuration.consensus.raft.ConfigChange.Transition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Two replicas and a model of the arbiter, with crashes, partitions, and late or lost messages. */
class RaftSurvivorRandomTest {

    @Test
    void noCommittedEntryIsLostAndNoTermHasTwoLeaders() {
        int takeOvers = 0;
        int seeds = Integer.getInteger("seeds", 30);
        for (long seed = 1; seed <= seeds; seed++) {
            Run run = new Run(seed);
            try {
                run.play();
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed, failure);
            }
            takeOvers += run.takeOvers;
        }
        assertThat(takeOvers).isGreaterThan(2 * seeds);
    }

    private static final class Run {

        /** A swap on its way to the arbiter, or its answer on the way back. */
        private record Swap(long replica, long term, long version, boolean done) {}

        private final Group group = new Group(2, settings -> settings);
        private final SplittableRandom random;
        private final TreeMap<Long, Entry> committed = new TreeMap<>();
        private final TreeMap<Long, Raft> leaders = new TreeMap<>();
        private final List<Swap> swaps = new ArrayList<>();
        private Swap recorded = new Swap(0, 0, 0, true);
        private boolean cut;
        private int commands;
        private int takeOvers;

        Run(long seed) {
            random = new SplittableRandom(seed);
        }

        void play() {
            for (int i = 0; i < 20_000; i++) {
                step(1L + random.nextInt(2));
                check();
            }
            for (int i = 0; i < 200; i++) {
                group.ticks(1);
                check();
            }
            Raft leader = group.leader();
            assertThat(leader.commitIndex()).isEqualTo(leader.lastIndex());
            assertThat(group.node(1).applied).hasSize(committed.size()).isEqualTo(group.node(2).applied);
        }

        private void step(long id) {
            Raft raft = group.get(id);
            int roll = random.nextInt(1_000);
            if (roll < 3) {
                cut = !cut;
            } else if (roll < 6) {
                group.restart(id);
            } else if (roll < 40) {
                askArbiter(raft);
            } else if (roll < 70) {
                moveSwap();
            } else if (roll < 90) {
                raft.propose(
                        ByteBuffer.allocate(Integer.BYTES).putInt(commands++).array());
            } else if (roll < 100) {
                changeVoters(raft);
            } else if (roll < 200) {
                raft.tick(group.nowNanos);
            } else if (roll < 400) {
                group.turn(id);
            } else if (roll < 600) {
                group.runDisk(id);
            } else if (roll < 680) {
                group.runMachine(id);
            } else {
                deliver();
            }
        }

        private void deliver() {
            RaftMessage message = random.nextInt(10) == 0 ? group.network.pollLast() : group.network.poll();
            if (message != null && !cut && random.nextInt(10) > 0) {
                group.get(message.to()).step(message, group.nowNanos);
            }
        }

        private void changeVoters(Raft raft) {
            long other = 3 - raft.id();
            if (!raft.configuration().isVoter(other)) {
                raft.propose(ConfigChange.of(Transition.JOINT_IMPLICIT, new Change(ChangeType.ADD_VOTER, other)));
            } else if (random.nextInt(4) == 0) {
                raft.propose(ConfigChange.of(ChangeType.ADD_LEARNER, other));
            }
        }

        private void askArbiter(Raft raft) {
            if (raft.changeOfSurvivor() == null) {
                return;
            }
            if (!raft.isSealed()) {
                raft.seal(group.nowNanos);
            } else if (recorded.replica() == raft.id() || raft.termAt(raft.lastIndex()) >= recorded.term()) {
                swaps.add(new Swap(raft.id(), raft.term(), recorded.version(), false));
            }
        }

        private void moveSwap() {
            if (swaps.isEmpty()) {
                return;
            }
            Swap swap = swaps.remove(random.nextInt(swaps.size()));
            Raft raft = group.get(swap.replica());
            ConfigChange change = raft.changeOfSurvivor();
            if (!swap.done() && swap.version() == recorded.version()) {
                recorded = new Swap(swap.replica(), swap.term(), swap.version() + 1, true);
                swaps.add(recorded);
            } else if (swap.done() && change != null && raft.role() != Role.LEADER) {
                raft.takeOver(swap.term(), change, group.nowNanos);
                takeOvers += raft.role() == Role.LEADER ? 1 : 0;
                // A node may read its grant again.
                if (random.nextBoolean()) {
                    swaps.add(swap);
                }
            }
        }

        private void check() {
            for (Group.Node node : group.nodes.values()) {
                Raft raft = node.raft;
                if (raft.role() == Role.LEADER && leaders.computeIfAbsent(raft.term(), term -> raft) != raft) {
                    throw new AssertionError("two processes have led term " + raft.term());
                }
                long index = raft.commitIndex();
                while (index > 0 && !agrees(raft.entries(index, index + 1, 1).get(0))) {
                    index--;
                }
            }
        }

        /** Returns false if the entry was not known to be committed. */
        private boolean agrees(Entry entry) {
            Entry known = committed.putIfAbsent(entry.index(), entry);
            if (known != null && !known.equals(entry)) {
                throw new AssertionError(entry + " replaces the committed " + known);
            }
            return known != null;
        }
    }
}
