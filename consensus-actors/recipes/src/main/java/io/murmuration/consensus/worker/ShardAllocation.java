package io.murmuration.consensus.worker;

import io.murmuration.membership.rendezvous.Rendezvous;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Assigns slots to members as evenly as possible, and moves as few slots as that requires.
 *
 * <p>The numbers of slots of any two members differ by at most one. Members keep their slots as far
 * as that allows. A slot that is free, or must move, goes to the member with the highest weight
 * among those with the fewest slots. The weight is a hash of slot and member (rendezvous hashing).
 * So the result depends only on the arguments, and the slots of a member that leaves are spread
 * over the others.
 */
public final class ShardAllocation {

    /** No member: the owner of a free slot. */
    public static final long NOBODY = 0;

    private final long[] members;
    private final long[] owners;
    private final int[] loads;

    private ShardAllocation(long[] members, long[] owners) {
        this.members = members;
        this.owners = owners;
        loads = new int[members.length];
    }

    /**
     * Returns the owner of each slot.
     *
     * @param members ids in any order, without duplicates and without {@link #NOBODY}
     * @param owners current owner of each slot; one that is not a member counts as {@link #NOBODY}
     */
    public static long[] of(long[] members, long[] owners) {
        long[] sorted = members.clone();
        Arrays.sort(sorted);
        long[] result = owners.clone();
        if (sorted.length == 0) {
            Arrays.fill(result, NOBODY);
            return result;
        }
        ShardAllocation allocation = new ShardAllocation(sorted, result);
        allocation.count();
        allocation.freeSurplus();
        allocation.assignFree();
        return result;
    }

    /**
     * Returns the owner of each slot during a rollout. Members keep all their slots, since those of
     * the former version are about to stop. Free slots go to the newest members. Each takes no more
     * than an even share, or the first one would get all slots if the others stop before theirs
     * have started.
     *
     * @param newest some of the members, at least one
     */
    static long[] inRollout(long[] members, long[] newest, long[] owners) {
        long[] sorted = members.clone();
        Arrays.sort(sorted);
        long[] result = owners.clone();
        ShardAllocation allocation = new ShardAllocation(sorted, result);
        allocation.count();
        allocation.preferNewest(newest);
        allocation.assignFree();
        return result;
    }

    private void preferNewest(long[] newest) {
        int share = (owners.length + members.length - 1) / members.length;
        int[] places = Arrays.stream(newest)
                .mapToInt(member -> Arrays.binarySearch(members, member))
                .sorted()
                .toArray();
        for (int slot = 0; slot < owners.length; slot++) {
            if (owners[slot] != NOBODY) {
                continue;
            }
            int emptiest = places[0];
            for (int place : places) {
                emptiest = loads[place] < loads[emptiest] ? place : emptiest;
            }
            if (loads[emptiest] >= share) {
                return;
            }
            owners[slot] = members[emptiest];
            loads[emptiest]++;
        }
    }

    private void count() {
        for (int slot = 0; slot < owners.length; slot++) {
            int place = Arrays.binarySearch(members, owners[slot]);
            if (place < 0) {
                owners[slot] = NOBODY;
            } else {
                loads[place]++;
            }
        }
    }

    /** Frees slots of members that have too many, those with the lowest weight first. */
    private void freeSurplus() {
        int least = owners.length / members.length;
        int withOneMore = owners.length % members.length;
        for (int place = 0; place < members.length; place++) {
            boolean oneMore = loads[place] > least && withOneMore > 0;
            if (oneMore) {
                withOneMore--;
            }
            int quota = oneMore ? least + 1 : least;
            if (loads[place] > quota) {
                lightest(members[place], loads[place] - quota).forEach(slot -> owners[slot] = NOBODY);
                loads[place] = quota;
            }
        }
    }

    private List<Integer> lightest(long member, int count) {
        return IntStream.range(0, owners.length)
                .filter(slot -> owners[slot] == member)
                .boxed()
                .sorted(Comparator.comparingLong(slot -> Rendezvous.weight(member, slot)))
                .limit(count)
                .toList();
    }

    private void assignFree() {
        for (int slot = 0; slot < owners.length; slot++) {
            if (owners[slot] == NOBODY) {
                int place = heaviestWithRoom(slot);
                owners[slot] = members[place];
                loads[place]++;
            }
        }
    }

    /** Only members with the fewest slots have room, so no member gets two more than another. */
    private int heaviestWithRoom(int slot) {
        int fewest = Integer.MAX_VALUE;
        for (int load : loads) {
            fewest = Math.min(fewest, load);
        }
        int found = -1;
        long heaviest = 0;
        for (int place = 0; place < members.length; place++) {
            long weight = Rendezvous.weight(members[place], slot);
            if (loads[place] == fewest && (found < 0 || weight > heaviest)) {
                found = place;
                heaviest = weight;
            }
        }
        return found;
    }
}
