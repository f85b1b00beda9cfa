package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.lab.simulation.Violation;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;

/** All proposals: commands with a unique number, and which of them have been committed. */
final class Proposals {

    private final boolean mayRepeat;
    private final BitSet committed = new BitSet();
    private final Set<ConfigChange> changes = new HashSet<>();
    private int made;

    /** {@code mayRepeat}: followers forward proposals, and the network may duplicate them. */
    Proposals(boolean mayRepeat) {
        this.mayRepeat = mayRepeat;
        changes.add(ConfigChange.LEAVE_JOINT);
    }

    /** Creates a unique command. */
    byte[] next(int filler, SplittableRandom random) {
        ByteBuffer command = ByteBuffer.allocate(Integer.BYTES + filler);
        command.putInt(++made);
        while (command.hasRemaining()) {
            command.put((byte) random.nextInt());
        }
        return command.array();
    }

    void proposed(ConfigChange change) {
        changes.add(change);
    }

    /** Returns the number of a command, or 0 for other entries. */
    static int numberOf(Entry entry) {
        return entry.type() == EntryType.NORMAL && entry.payload().length >= Integer.BYTES
                ? ByteBuffer.wrap(entry.payload()).getInt()
                : 0;
    }

    static int numberOf(byte[] command) {
        return ByteBuffer.wrap(command).getInt();
    }

    /** Checks an entry when the first replica applies it. */
    void committed(Entry entry) {
        if (entry.type() == EntryType.CONFIGURATION) {
            ConfigChange change = ConfigChange.decode(entry.payload());
            Invariant.ONLY_PROPOSED.require(
                    changes.contains(change),
                    () -> "" + change + " was committed at " + entry.index() + " but not proposed");
        } else if (entry.payload().length > 0) {
            int number = numberOf(entry);
            if (number < 1 || number > made) {
                throw new Violation(Invariant.ONLY_PROPOSED, "command " + number + " was not proposed");
            }
            if (committed.get(number) && !mayRepeat) {
                throw new Violation(
                        Invariant.ONLY_PROPOSED, "command " + number + " was committed again at " + entry.index());
            }
            committed.set(number);
        }
    }
}
