package io.murmuration.zookeeper.internal.source;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.ImportStep.Copy;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.zookeeper.internal.server.JuteReader;
import io.murmuration.zookeeper.internal.server.Types;
import io.murmuration.zookeeper.internal.source.SourceClient.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Visits the znodes of a source once, each after its parent. For each level of the tree it keeps a
 * thousand paths, or the names of one znode's children.
 */
final class TreeWalk {

    /**
     * What a walk has found.
     *
     * @param bytes that the quota of a store counts
     * @param aversions the sum of the versions of all access lists, whose changes leave no zxid
     * @param longPaths how many znodes have a path that needs a feature level
     */
    record Totals(long znodes, long bytes, long aversions, long longPaths) {}

    private static final int ZNODES_AT_ONCE = 1_000;

    /** Of the data that are asked for together, which the source keeps until they are read. */
    private static final int BYTES_AT_ONCE = 4 << 20;

    /** A znode of the source, and its path in the target. */
    private record Place(String from, String to) {

        Place child(String name) {
            return new Place(below(from, name), below(to, name));
        }

        private static String below(String parent, String name) {
            return parent.equals(ZnodePaths.ROOT) ? parent + name : parent + "/" + name;
        }
    }

    private record Child(Place parent, String name) {}

    private record Found(Place place, Znode znode) {}

    private record Parent(Place place, int children) {}

    private final SourceClient source;
    private final long zxid;
    private final @Nullable Consumer<Copy> copies;
    private final Obstacles obstacles = new Obstacles();
    private long znodes;
    private long bytes;
    private long aversions;
    private long longPaths;

    /**
     * @param zxid of the source before the first walk
     * @param copies gets each znode with its data; null if no data are to be read
     */
    TreeWalk(SourceClient source, long zxid, @Nullable Consumer<Copy> copies) {
        this.source = source;
        this.zxid = zxid;
        this.copies = copies;
    }

    /** @throws TreeImport.Refused if the source has changed, or has what cannot be copied */
    Totals walk(String chroot) throws IOException {
        if (!exists(chroot)) {
            throw new TreeImport.Refused("the source has no znode " + chroot + ": check the chroot");
        }
        visit(List.of(new Place(chroot, ZnodePaths.ROOT)));
        if (!chroot.equals(ZnodePaths.ROOT) && exists(ZnodePaths.QUOTAS + chroot)) {
            visit(List.of(new Place(ZnodePaths.QUOTAS + chroot, ZnodePaths.QUOTAS)));
        }
        obstacles.check();
        return new Totals(znodes, bytes, aversions, longPaths);
    }

    private boolean exists(String path) throws IOException {
        return source.ask(Types.GET_ACL, out -> out.text(path)).error() != ZnodeError.NO_NODE.code();
    }

    private void visit(List<Place> places) throws IOException {
        for (List<Parent> parents : split(read(places), Parent::children, ZNODES_AT_ONCE)) {
            List<Child> children = new ArrayList<>();
            List<String> paths = parents.stream().map(each -> each.place.from).toList();
            source.readAll(Types.GET_CHILDREN, paths, (i, answer) -> {
                if (isRead(paths.get(i), answer)) {
                    answer.body().texts().forEach(name -> children.add(new Child(parents.get(i).place, name)));
                }
            });
            for (List<Child> some : split(children, each -> 1, ZNODES_AT_ONCE)) {
                visit(some.stream()
                        .map(each -> each.parent.child(each.name))
                        .filter(this::isCopied)
                        .toList());
            }
        }
    }

    private boolean isCopied(Place place) {
        if (ZnodePaths.isTooLong(place.to) || !ZnodePaths.isValid(place.to)) {
            obstacles.add(Obstacles.Kind.PATH, place.from);
            return false;
        } else if (place.to.equals(ZnodePaths.SYSTEM) && !place.from.equals(ZnodePaths.SYSTEM)) {
            obstacles.add(Obstacles.Kind.RESERVED, place.from);
            return false;
        }
        return !place.to.equals(ZnodePaths.CONFIG);
    }

    /** Reads these znodes, and returns those that have children. */
    private List<Parent> read(List<Place> places) throws IOException {
        List<Found> found = new ArrayList<>();
        source.readAll(Types.GET_ACL, places.stream().map(Place::from).toList(), (i, answer) -> {
            if (isRead(places.get(i).from, answer)) {
                found.add(check(places.get(i), znode(answer.body())));
            }
        });
        if (copies == null) {
            // The right ADMIN is enough for an access list. Listing the children shows the right
            // READ to a protected znode, also where there are none.
            List<String> leaves = paths(found.stream()
                    .filter(each -> each.znode.children().count() == 0)
                    .filter(each -> !each.znode.acl().allows(AccessList.READ, List.of()))
                    .toList());
            source.readAll(Types.GET_CHILDREN, leaves, (i, answer) -> isRead(leaves.get(i), answer));
        } else {
            obstacles.check();
            copy(found, copies);
        }
        return found.stream()
                .map(each -> new Parent(each.place, each.znode.children().count()))
                .filter(each -> each.children > 0)
                .toList();
    }

    private Found check(Place place, Znode znode) {
        Copy copy = new Copy(place.to, znode, null);
        Obstacles.Kind obstacle = Obstacles.of(copy);
        if (obstacle != null) {
            obstacles.add(obstacle, place.from);
        }
        if (Math.max(znode.data().mzxid(), znode.children().pzxid()) > zxid) {
            throw TreeImport.changed("at " + place.from);
        }
        znodes++;
        longPaths += ZnodePaths.isLong(place.to) ? 1 : 0;
        bytes += obstacle == null ? copy.sizeBytes() : 0;
        aversions += znode.aversion();
        return new Found(place, znode);
    }

    private void copy(List<Found> found, Consumer<Copy> to) throws IOException {
        for (List<Found> some : split(found, each -> each.znode.dataLength(), BYTES_AT_ONCE)) {
            source.readAll(Types.GET_DATA, paths(some), (i, answer) -> {
                Found each = some.get(i);
                if (isRead(each.place.from, answer)) {
                    Bytes data = answer.body().buffer();
                    if (stat(answer.body(), each.znode.acl()).data().mzxid() > zxid) {
                        throw TreeImport.changed("at " + each.place.from);
                    }
                    to.accept(new Copy(each.place.to, each.znode, data));
                }
            });
        }
        obstacles.check();
    }

    private static List<String> paths(List<Found> found) {
        return found.stream().map(each -> each.place.from).toList();
    }

    private boolean isRead(String path, Answer answer) {
        if (answer.error() == ZnodeError.NO_AUTH.code()) {
            obstacles.add(Obstacles.Kind.UNREADABLE, path);
        } else if (answer.error() == ZnodeError.NO_NODE.code()) {
            throw TreeImport.changed("at " + path);
        } else if (answer.error() != 0) {
            throw new TreeImport.Refused(
                    "the source has answered a read of " + path + " with the error " + answer.error());
        }
        return answer.error() == 0;
    }

    /** Reads an access list and a {@code Stat}. ZooKeeper takes an empty list for an open one. */
    private static Znode znode(JuteReader in) {
        List<AccessList.Entry> entries = new ArrayList<>();
        for (int left = in.i4(); left > 0; left--) {
            entries.add(new AccessList.Entry(in.i4(), new Identity(in.textOrEmpty(), in.textOrEmpty())));
        }
        return stat(in, entries.isEmpty() ? AccessList.OPEN : new AccessList(entries));
    }

    private static Znode stat(JuteReader in, AccessList acl) {
        long czxid = in.i8();
        long mzxid = in.i8();
        long ctime = in.i8();
        long mtime = in.i8();
        int version = in.i4();
        int cversion = in.i4();
        int aversion = in.i4();
        long owner = in.i8();
        Znode.Data data = new Znode.Data(mzxid, mtime, version, in.i4());
        int count = in.i4();
        // The sum is twice the number of children ever created, and may have overflowed.
        Znode.Children children = new Znode.Children(in.i8(), (cversion + count) >>> 1, count);
        return new Znode(czxid, ctime, data, children, aversion, acl, owner, false);
    }

    /** Splits a list into parts that weigh at most {@code most}, or have one element. */
    private static <T> List<List<T>> split(List<T> all, ToLongFunction<T> weight, long most) {
        List<List<T>> parts = new ArrayList<>();
        int from = 0;
        while (from < all.size()) {
            int to = from + 1;
            long sum = weight.applyAsLong(all.get(from));
            while (to < all.size() && sum + weight.applyAsLong(all.get(to)) <= most) {
                sum += weight.applyAsLong(all.get(to++));
            }
            parts.add(all.subList(from, to));
            from = to;
        }
        return parts;
    }
}
