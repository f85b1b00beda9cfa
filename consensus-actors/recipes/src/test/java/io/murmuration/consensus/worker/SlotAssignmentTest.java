package io.murmuration.consensus.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.LockState;
import io.murmuration.consensus.lock.LockEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotAssignmentTest implements SlotAssignment.Effects {

    private static final long SELF = 7;

    private final List<Integer> begun = new ArrayList<>();
    private final List<Integer> left = new ArrayList<>();
    private final List<Bytes> published = new ArrayList<>();
    private final List<String> complaints = new ArrayList<>();

    @Override
    public void begin(int slot) {
        begun.add(slot);
    }

    @Override
    public void leave(int slot, String why) {
        left.add(slot);
    }

    @Override
    public void publish(Bytes plan, int members) {
        published.add(plan);
    }

    @Override
    public void unreadable(String why) {
        complaints.add(why);
    }

    @Override
    public long session() {
        return SELF;
    }

    /** Returns the queue of members in which this node is alone, and has published a plan. */
    private static List<LockEntry> queue(long... owners) {
        return List.of(new LockEntry(
                LockSpace.ELECTIONS,
                List.of("members"),
                0,
                1,
                LockState.HELD,
                LockMode.EXCLUSIVE,
                0,
                0,
                1,
                1,
                SELF,
                Bytes.EMPTY,
                "n1",
                0,
                0,
                0,
                0,
                SlotPlan.encode(owners)));
    }

    private static long[] own(int slots, int owned) {
        long[] owners = new long[slots];
        Arrays.fill(owners, 0, owned, SELF);
        return owners;
    }

    @Test
    void aNodeAsksForMoreFreeSlotsAsItGetsTheFirst128() {
        SlotAssignment assignment = new SlotAssignment(300, 1, this);
        assignment.join();

        assignment.membersSeen(queue(own(300, 300)), 0);
        assertThat(begun).hasSize(128);

        assignment.slotsSeen(own(300, 100), 0);
        assertThat(begun).hasSize(228).doesNotHaveDuplicates();
    }

    @Test
    void aPlanForAnotherNumberOfSlotsIsReportedAndMovesNothing() {
        SlotAssignment assignment = new SlotAssignment(2, 1, this);
        assignment.join();
        assignment.membersSeen(queue(SELF, SELF), 0);

        assignment.membersSeen(queue(8, 8, 8), 0);

        assertThat(complaints).singleElement().asString().contains("for 2 slots");
        assertThat(begun).containsExactly(0, 1);
        assertThat(left).isEmpty();
    }

    @Test
    void aPlanThatTheStoreHasNotTakenIsPublishedAgainEvenIfTheHoldersAgreeWithIt() {
        SlotAssignment assignment = new SlotAssignment(2, 1, this);
        assignment.slotsSeen(own(2, 2), 0);
        assignment.membersSeen(queue(SELF, 8), 0);
        assignment.leads(true, 0);
        published.clear();

        assignment.notPublished();
        assignment.tick(1);
        assignment.tick(2);

        assertThat(published).containsExactly(SlotPlan.encode(own(2, 2)));
    }
}
