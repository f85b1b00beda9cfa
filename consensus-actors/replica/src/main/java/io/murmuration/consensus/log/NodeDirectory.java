package io.murmuration.consensus.log;

import akka.annotation.InternalApi;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.log.LogRefusedException.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a node: its cluster and replica id, the bootstrap that it has accepted, and
 * the logs of its groups.
 *
 * <pre>
 *   DIR/lock             locked while a process has the directory open, and names it
 *   DIR/joins-only       exists if files were set aside: the node may only join a cluster
 *   DIR/node/acceptance  the one bootstrap that it has accepted
 *   DIR/node/identity    cluster id and replica id
 *   DIR/node/generation  what the record in the arbiter says about that cluster
 *   DIR/node/claims      in an aside-N: the files are only there for a claim that has not won
 *   DIR/node/sound-NAME  in an aside-N: that log is only there as another was damaged
 *   DIR/node/name        the configured name of the node
 *   DIR/node/had-NAME.ID exists once that replica has had a log of that group
 *   DIR/groups/NAME/     the log of a group
 *   DIR/aside-N/         files that were set aside, unchanged
 *   DIR/aside-N/moving/  exists until all of them are there
 *   DIR/aside-copy/      logs from other nodes, which do not count yet
 * </pre>
 *
 * <p>Every change is durable when the call returns. Existing files are never changed, only moved
 * aside as a whole, or deleted if the node is transient.
 * One owner; other threads may call {@link #logDisk}.
 */
public final class NodeDirectory implements AutoCloseable {

    private static final String LOCK = "lock";
    private static final String JOINS_ONLY = "joins-only";
    static final String NODE = "node";
    static final String GROUPS = "groups";
    private static final String MOVING = "/moving";
    private static final String COPY = NodeStorage.ASIDE + "copy";
    private static final String COPIES = COPY + "/" + GROUPS;
    private static final String NEXT = "/next/";
    private static final String ACCEPTANCE = "acceptance";
    private static final String IDENTITY = "identity";
    private static final String NAME = "name";
    static final String GENERATION = "generation";
    private static final String CLAIMS = "claims";
    private static final String SOUND = "sound-";
    private static final String HAD = "had-";
    /** In the folder {@code node} of a successor: all its files are written. */
    private static final String COMPLETE = "complete";

    private static final Pattern GROUP = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");

    private final NodeStorage place;
    private Standing standing;
    private String setAside = "";
    /** Folder of the logs that are to replace the present ones; empty if there are none. */
    private String successor = "";
    /** The configured name of the node that has the directory open; empty if it has none. */
    private String node = "";
    /** The name that is stored; empty if there is none. */
    private String recorded = "";

    private @Nullable GenerationNote note;
    private GenerationNote nextNote = GenerationNote.RESTORED;

    private long crashedHolder;
    private boolean held;
    private boolean closed;
    private boolean replacing;

    private NodeDirectory(NodeStorage place) {
        this.place = place;
        standing = new Standing.Empty(true);
    }

    /**
     * Opens the directory, and creates it if it is missing. If the record of the node's identity is
     * damaged, or is missing although there are logs, all files are set aside: see {@link
     * #setAsideBecause}.
     *
     * @throws LogRefusedException if it is locked, contains files that do not belong to a node, was
     *     written by a newer release or cannot be read; nothing has been changed then
     */
    public static NodeDirectory open(Path directory) {
        try {
            return open(new NodeStorage.Real(directory.toAbsolutePath().normalize()));
        } catch (IOException e) {
            throw refused(
                    directory.toString(), Reason.UNREADABLE, "cannot be created or read: " + FileErrors.text(e), e);
        }
    }

    /**
     * Returns whether a directory has a replica whose note passes a test, which gets null for none.
     * It changes and locks nothing, so a node may use the directory meanwhile.
     */
    @InternalApi
    public static boolean hasReplica(Path directory, Predicate<@Nullable GenerationNote> test) {
        if (!Files.isRegularFile(directory.resolve(NODE).resolve(IDENTITY))) {
            return false;
        }
        try {
            Disk folder = new NodeStorage.Real(directory).folder(NODE);
            return test.test(
                    folder.list().contains(GENERATION)
                            ? GenerationNote.decode(NodeFile.read(folder, GENERATION))
                            : null);
        } catch (IOException | LogException | IllegalArgumentException changedOrDamaged) {
            return false;
        }
    }

    /** Opens a directory in memory, which is lost with the process. */
    public static NodeDirectory inMemory(String name) {
        NodeStorage place = new NodeStorage.Memory(name, true);
        try {
            return open(place);
        } catch (IOException e) {
            throw refused(place.top().place(), Reason.UNREADABLE, "cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Sets all files aside, so that the node starts without data and may bootstrap a cluster or
     * join one. This is for a bootstrap that failed. After resetting a member of a cluster, remove
     * its replica there.
     *
     * @param force must be true if the node has accepted a bootstrap or belongs to a cluster
     * @return what was done, as a sentence
     * @throws LogRefusedException if a process has the directory open, or {@code force} is needed
     */
    public static String reset(Path directory, boolean force) {
        try (NodeDirectory opened = open(directory)) {
            return opened.reset(force);
        }
    }

    /**
     * Assigns the directory, with its place in the cluster, to a node of another name. The former
     * node must never run with a copy of it again.
     *
     * @param name the configured name of the new owner
     * @return what was done, as a sentence
     * @throws LogRefusedException if a process has the directory open, or it belongs to no cluster
     */
    public static String adopt(Path directory, String name) {
        try (NodeDirectory opened = open(directory)) {
            return opened.adopt(name);
        }
    }

    static NodeDirectory open(NodeStorage place) throws IOException {
        Disk top = place.top();
        for (String name : top.list()) {
            boolean ours =
                    List.of(LOCK, JOINS_ONLY, JOINS_ONLY + ".tmp", NODE, GROUPS).contains(name)
                            || name.startsWith(NodeStorage.ASIDE);
            if (!ours) {
                throw refused(
                        top.place(),
                        Reason.FOREIGN_FILE,
                        "\"" + name
                                + "\" does not belong in a node's directory: remove it, or choose another directory",
                        null);
            }
        }
        if (!top.isWritable()) {
            throw refused(top.place(), Reason.READ_ONLY, "not writable: change its permissions", null);
        }
        if (!top.lock(LOCK)) {
            throw refused(
                    top.place(),
                    Reason.LOCKED,
                    "another node has it open: stop that node, or choose another directory",
                    null);
        }
        NodeDirectory directory = new NodeDirectory(place);
        try {
            directory.load();
            return directory;
        } catch (IOException | LogException e) {
            directory.close();
            throw e;
        }
    }

    /** Notes the process that has the directory open, for {@link #crashedHolder} of the next. */
    public void heldBy(long process) {
        try {
            long former = place.top().holdAs(process);
            crashedHolder = held ? crashedHolder : former;
        } catch (IOException e) {
            // Without the note, sessions end after their TTL. The log reports a failing disk.
        }
        held = true;
    }

    /** Returns the process that ended while it had the directory open; 0 if none is certain. */
    public long crashedHolder() {
        return crashedHolder;
    }

    /** Returns what the directory says about the node. */
    public Standing standing() {
        return standing;
    }

    /**
     * Sets the name of the node that uses the directory. The name is stored together with the
     * node's first acceptance or identity. After that, nodes of other names are refused: the
     * directory may be a copy, or was mixed up. A directory of an earlier release has no name yet
     * and stores this one.
     *
     * @param name the configured one; empty for a node that is named by its address, which is
     *     always accepted and changes nothing
     * @throws LogRefusedException if the directory belongs to a node of another name
     */
    public void usedBy(String name) {
        if (!recorded.isEmpty() && !name.isEmpty() && !name.equals(recorded)) {
            throw refused(
                    place(),
                    Reason.OTHER_NODE,
                    "the directory belongs to node '" + recorded + "', but this node is '" + name
                            + "'. If it is a copy,"
                            + " give this node an empty directory. If this node replaces '" + recorded + "' for good,"
                            + " run `murmuration raft adopt --data " + place() + " --name " + name + "` first",
                    null);
        }
        node = name;
        if (!(standing instanceof Standing.Empty)) {
            recordName();
        }
    }

    /** Returns what the files say about their cluster and its record; null if nothing. */
    @InternalApi
    public @Nullable GenerationNote note() {
        return note;
    }

    /** Stores that note; null deletes it. It leaves with the files. */
    @InternalApi
    public void note(@Nullable GenerationNote next) {
        try {
            if (note != null && note.isUnclaimed() && next != null && !next.isUnclaimed()) {
                // The claim has won.
                takeBack(any -> false);
            }
            if (next != null) {
                write(GENERATION, next.encode());
            } else if (note != null) {
                delete(place.folder(NODE), List.of(GENERATION));
            }
            note = next;
        } catch (IOException e) {
            throw new LogException(place() + ": deleting " + GENERATION + " failed: " + FileErrors.text(e), e);
        }
    }

    /** Sets the note with which {@link #replace} stores the next logs. */
    @InternalApi
    public void nextNote(GenerationNote next) {
        nextNote = next;
    }

    /** Returns the location, for messages. */
    public String place() {
        return place.top().place();
    }

    /** Returns the folder for temporary files; null if the directory is not on a disk. */
    @InternalApi
    public @Nullable Path folder() {
        return place instanceof NodeStorage.Real real ? real.directory : null;
    }

    /** Throws {@link LogRefusedException} unless so many new logs, and their state, have room. */
    public void refuseUnlessRoom(LogSettings settings, int logs, long stateBytes) throws IOException {
        LogOpening.refuseUnlessRoom(place.top(), settings, logs, stateBytes);
    }

    /** Returns whether a new log could replace a closed one. A disk may also lack inodes. */
    @InternalApi
    public boolean hasRoom(LogSettings settings, String group, long stateBytes) {
        try {
            refuseUnlessRoom(settings, 1, stateBytes);
            logDisk(group).create(FileNames.IDENTITY_TEMPORARY, 0).close();
            logDisk(group).delete(FileNames.IDENTITY_TEMPORARY);
            return true;
        } catch (IOException | LogException full) {
            return false;
        }
    }

    /** Returns whether its files take heap and end with the process. */
    public boolean isInHeap() {
        return place.top().isInHeap();
    }

    /** Returns why and where files were set aside since the opening; empty if none were. */
    public String setAsideBecause() {
        return setAside;
    }

    /**
     * Stores the one bootstrap that this node accepts.
     *
     * @throws IllegalStateException if another one is stored, or the node belongs to a cluster
     * @throws LogException if the write failed; then it is unknown whether it is durable
     */
    public void storeAcceptance(Acceptance acceptance) {
        if (standing.equals(new Standing.Accepted(acceptance))) {
            return;
        }
        if (!(standing instanceof Standing.Empty)) {
            throw new IllegalStateException(place() + " says " + standing + ": it cannot store " + acceptance);
        }
        recordName();
        write(ACCEPTANCE, acceptance.encode());
        standing = new Standing.Accepted(acceptance);
    }

    /**
     * Stores the cluster and the replica id of this node. Its logs must be created before, and its
     * first message sent after this call.
     *
     * @throws IllegalStateException if the node belongs to another cluster, or has another replica
     *     id
     * @throws LogException if the write failed; then it is unknown whether it is durable
     */
    public void found(long clusterId, long replicaId) {
        Standing.Initialised next = new Standing.Initialised(clusterId, replicaId);
        ReplicaIdentity identity = new ReplicaIdentity(clusterId, replicaId);
        if (standing.equals(next)) {
            return;
        }
        if (standing instanceof Standing.Initialised) {
            throw new IllegalStateException(place() + " says " + standing + ": it cannot become " + identity);
        }
        recordName();
        write(IDENTITY, identity(clusterId, replicaId));
        standing = next;
    }

    /**
     * Returns the folder of a group's log, and creates it if it is missing.
     *
     * @param group 1 to 64 small letters, digits, dots, hyphens and underscores
     */
    public Disk logDisk(String group) {
        if (!GROUP.matcher(group).matches()) {
            throw new IllegalArgumentException("invalid group name '" + group
                    + "': use 1 to 64 of a-z, 0-9, dot, hyphen and underscore, starting with a letter or digit");
        }
        try {
            return place.folder(GROUPS + "/" + group);
        } catch (IOException e) {
            throw refused(
                    place(),
                    Reason.UNREADABLE,
                    "creating the directory of group " + group + " failed: " + e.getMessage(),
                    e);
        }
    }

    /** Returns the groups that have a log, sorted. */
    public List<String> groups() {
        try {
            return place.has(GROUPS) ? place.namesIn(GROUPS) : List.of();
        } catch (IOException e) {
            throw refused(place(), Reason.UNREADABLE, "listing the groups failed: " + e.getMessage(), e);
        }
    }

    /**
     * Sets all files aside, because a log is damaged or belongs to another replica. The node never
     * returns under its old replica id, since it may have forgotten votes and entries that it
     * acknowledged. It may only join a cluster as a new replica, not bootstrap one. All logs must
     * be closed.
     *
     * @param why for messages
     */
    public void setAside(String why) {
        setAside(why, false);
    }

    /** Does the same, and leaves a {@link #noteClaim} in force if the files may return. */
    @InternalApi
    public synchronized void setAside(String why, boolean mayReturn) {
        try {
            // Before anything moves: after a crash in between, the node must not bootstrap a
            // cluster.
            NodeFile.write(place.top(), JOINS_ONLY, new byte[0]);
            String into = moveAside(mayReturn);
            setAside =
                    why + ". The files of " + place() + " were moved to " + into + "; the node joins as a new replica";
            standing = new Standing.Empty(false);
        } catch (IOException e) {
            throw new LogException(place() + ": setting the files aside failed: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes the identity, the acceptance and the logs of a transient node, which no cluster needs
     * any more. All logs must be closed. The directory is as good as new then.
     */
    @InternalApi
    public void discard() {
        try {
            if (place.has(NODE)) {
                // The acceptance goes first: with it, a founder would begin again under its old id.
                delete(place.folder(NODE), List.of(ACCEPTANCE, IDENTITY, NAME, GENERATION, CLAIMS));
                Disk folder = place.folder(NODE);
                delete(
                        folder,
                        folder.list().stream()
                                .filter(name -> name.startsWith(HAD) || name.startsWith(SOUND))
                                .toList());
            }
            note = null;
            for (String group : groups()) {
                Disk log = logDisk(group);
                delete(log, log.list());
                place.removeEmpty(GROUPS + "/" + group);
            }
            copies().forEach(this::deleteCopy);
            delete(place.top(), List.of(JOINS_ONLY));
            recorded = "";
            standing = new Standing.Empty(true);
        } catch (IOException e) {
            throw new LogException(place() + ": deleting the files failed: " + FileErrors.text(e), e);
        }
    }

    private static void delete(Disk folder, List<String> names) throws IOException {
        List<String> there = folder.list();
        for (String name : names) {
            if (there.contains(name)) {
                folder.delete(name);
                folder.syncDirectory();
            }
        }
    }

    /** Does what {@link #discard} does, and records that the node has known a cluster. */
    @InternalApi
    public void becomeClient() {
        if (!standing.equals(new Standing.Empty(false))) {
            discard();
            try {
                NodeFile.write(place.top(), JOINS_ONLY, new byte[0]);
            } catch (IOException e) {
                throw new LogException(place() + ": writing " + JOINS_ONLY + " failed: " + FileErrors.text(e), e);
            }
            standing = new Standing.Empty(false);
        }
    }

    /**
     * Sets the log of one group aside, because it is damaged. It must be closed. The node needs a
     * new replica id in that group from now on.
     *
     * @return where it is kept
     */
    public String setGroupAside(String group) {
        try {
            String into = place.nextAside();
            place.move(GROUPS + "/" + group, into);
            return into;
        } catch (IOException e) {
            throw new LogException(
                    place() + ": setting the log of group " + group + " aside failed: " + e.getMessage(), e);
        }
    }

    /** Notes that the files are about to be set aside only as the log of this group is damaged. */
    @InternalApi
    public void noteDamage(String group) {
        copies().forEach(this::logDisk); // A copy returns with the folder of its group.
        groups().stream().filter(other -> !other.equals(group)).forEach(other -> write(SOUND + other, new byte[0]));
    }

    /** Takes such another log back, if there is one. The node has joined its cluster again. */
    @InternalApi
    public void takeBackSound(long clusterId, String group) {
        String aside = asideWithSound(clusterId, group);
        try {
            if (!aside.isEmpty()) {
                if (place.has(aside + "/" + COPIES + "/" + group)) {
                    place.moveOut(COPIES + "/" + group, aside);
                }
                place.moveOut(GROUPS + "/" + group, aside);
            }
        } catch (IOException e) {
            throw refused(place(), Reason.UNREADABLE, "taking a log back failed: " + FileErrors.text(e), e);
        }
    }

    /** Returns the folder from which {@link #takeBackSound} takes a log; empty if none. */
    @InternalApi
    public String asideWithSound(long clusterId, String group) {
        String log = GROUPS + "/" + group;
        String newest = "";
        try {
            for (String each : place.has(log) ? List.<String>of() : place.asides()) {
                if (place.has(each + "/" + log) && place.has(each + "/" + NODE)) {
                    Disk folder = place.folder(each + "/" + NODE);
                    if (folder.list().contains(SOUND + group)
                            && NodeFile.read(folder, IDENTITY).getLong() == clusterId) {
                        newest = each;
                    }
                }
            }
            return newest;
        } catch (IOException e) {
            throw refused(place(), Reason.UNREADABLE, "reading a folder aside-N failed: " + FileErrors.text(e), e);
        }
    }

    /** Notes that a claim is about to replace the files, which are needed again unless it wins. */
    @InternalApi
    public void noteClaim() {
        write(CLAIMS, new byte[0]);
    }

    private void forgetClaim() throws IOException {
        if (place.has(NODE)) {
            delete(place.folder(NODE), List.of(CLAIMS));
        }
    }

    /**
     * Puts such files in the place of those that the claim has made, and returns whether there were
     * any. To its cluster, the node has only been down. An opening does this too, after a crash.
     *
     * @param mayRun tests their cluster. If it fails, they stay aside for good
     */
    @InternalApi
    public boolean takeBack(LongPredicate mayRun) {
        try {
            String last = place.lastAside();
            Disk folder = place.has(last + "/" + NODE) ? place.folder(last + "/" + NODE) : null;
            if (folder == null || !folder.list().contains(CLAIMS)) {
                return false;
            } else if (!mayRun.test(NodeFile.read(folder, IDENTITY).getLong())) {
                delete(folder, List.of(CLAIMS));
                return false;
            }
            for (String each : List.of(COPY, GROUPS, NODE)) {
                if (place.has(last + "/" + each)) {
                    if (place.has(each)) {
                        place.delete(each);
                    }
                    place.moveOut(each, last);
                }
            }
            standing = read();
            return true;
        } catch (IOException e) {
            replacing |= !(standing instanceof Standing.Initialised);
            throw new LogException(place() + ": taking the former files back failed: " + FileErrors.text(e), e);
        }
    }

    /** Returns the groups that have a {@link #copyDisk}, sorted. */
    @InternalApi
    public List<String> copies() {
        try {
            return place.has(COPIES) ? place.namesIn(COPIES) : List.of();
        } catch (NoSuchFileException deletedByAnotherThread) {
            return List.of();
        } catch (IOException e) {
            throw refused(place(), Reason.UNREADABLE, "listing " + COPIES + " failed: " + FileErrors.text(e), e);
        }
    }

    /** Returns the folder for a log that counts only after {@link #useCopy}. */
    @InternalApi
    public Disk copyDisk(String group) {
        return folderAside(COPIES + "/" + group);
    }

    /** Sets the log of a group aside, and puts the copy in its place. Both must be closed. */
    @InternalApi
    public void useCopy(String group) {
        if (groups().contains(group)) {
            setGroupAside(group);
        }
        try {
            place.moveOut(GROUPS + "/" + group, COPY);
            place.removeEmpty(COPIES);
        } catch (IOException e) {
            throw new LogException(
                    place() + ": moving the copy of group " + group + " failed: " + FileErrors.text(e), e);
        }
    }

    @InternalApi
    public void deleteCopy(String group) {
        try {
            if (copies().contains(group)) {
                place.delete(COPIES + "/" + group);
                place.removeEmpty(COPIES);
            }
        } catch (IOException e) {
            throw new LogException(
                    place() + ": deleting the copy of group " + group + " failed: " + FileErrors.text(e), e);
        }
    }

    /**
     * Deletes the folders with the former clusters of a transient node, apart from the last two.
     * Such a node changes its cluster without a person, who would delete them.
     *
     * @return their names
     */
    @InternalApi
    public synchronized List<String> deleteOldAside() throws IOException {
        List<String> whole = new ArrayList<>();
        for (String each : place.asides()) {
            if (place.has(each + "/" + NODE)) {
                whole.add(each);
            }
        }
        List<String> old = whole.subList(0, Math.max(0, whole.size() - 2));
        for (String each : old) {
            place.delete(each);
        }
        return old;
    }

    /**
     * Passes each group, and the folder of its log, that was set aside with all other files.
     *
     * @throws LogException if a folder cannot be listed, after it has passed those of the others
     */
    @InternalApi
    public void forEachLogAside(BiConsumer<String, Supplier<Disk>> action) {
        try {
            AsideLogs.forEach(place, (group, folder) -> action.accept(group, () -> folderAside(folder)));
        } catch (IOException e) {
            throw new LogException(place() + ": listing the logs that were set aside failed: " + FileErrors.text(e), e);
        }
    }

    private Disk folderAside(String name) {
        try {
            return place.folder(name);
        } catch (IOException e) {
            throw new LogException(place() + ": opening " + name + " failed: " + FileErrors.text(e), e);
        }
    }

    /** Notes that a replica has a log of a group, apart from the folder that has the log. */
    @InternalApi
    public void noteLog(String group, long replica) {
        if (!hasHadLog(group, replica)) {
            write(had(group, replica), new byte[0]);
        }
    }

    /** Returns whether that was noted. Without its log, such a replica must not vote again. */
    @InternalApi
    public boolean hasHadLog(String group, long replica) {
        try {
            return place.has(NODE) && place.folder(NODE).list().contains(had(group, replica));
        } catch (IOException e) {
            throw refused(place(), Reason.UNREADABLE, "listing the files failed: " + FileErrors.text(e), e);
        }
    }

    private static String had(String group, long replica) {
        return HAD + group + "." + Long.toHexString(replica);
    }

    /** Returns whether a log of this group was set aside while the node kept its identity. */
    public boolean hasSetAside(String group) {
        try {
            for (String each : place.asides()) {
                if (place.has(each + "/" + GROUPS + "/" + group) && !place.has(each + "/" + NODE)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw refused(place(), Reason.UNREADABLE, "listing the folders failed: " + FileErrors.text(e), e);
        }
    }

    /**
     * Refuses a directory that a node has already used.
     *
     * @throws LogRefusedException if it has an acceptance, an identity or a log
     */
    public void refuseUnlessEmpty() {
        if (!(standing instanceof Standing.Empty) || !groups().isEmpty()) {
            throw refused(
                    place(), Reason.NOT_EMPTY, "it says " + standing + ": choose an empty or a new directory", null);
        }
    }

    /**
     * Returns the folder for a log that is to replace the present log of a group.
     *
     * @see #replace
     */
    public Disk successorDisk(String group) {
        try {
            successor = successor.isEmpty() ? place.nextAside() : successor;
            return place.folder(successor + NEXT + GROUPS + "/" + group);
        } catch (IOException e) {
            throw new LogException(
                    place() + ": creating the directory of group " + group + " failed: " + e.getMessage(), e);
        }
    }

    /**
     * Replaces the present logs by those in {@link #successorDisk}. The former files are kept. The
     * node is another replica of another cluster from now on. All logs must be closed. After
     * a crash the directory has the former files, or the next opening finishes the replacement.
     *
     * @return where the former files are kept
     */
    public String replace(long clusterId, long replicaId) {
        try {
            if (!nextNote.isUnclaimed()) {
                forgetClaim();
            }
            Disk next = place.folder(successor + NEXT + NODE);
            if (!recorded.isEmpty()) {
                NodeFile.write(next, NAME, recorded.getBytes(StandardCharsets.UTF_8));
            }
            NodeFile.write(next, GENERATION, nextNote.encode());
            NodeFile.write(next, IDENTITY, identity(clusterId, replicaId));
            replacing = true;
            NodeFile.write(next, COMPLETE, new byte[0]);
            moveIn(successor);
            replacing = false;
            standing = new Standing.Initialised(clusterId, replicaId);
            note = nextNote;
            String kept = successor;
            successor = "";
            return kept;
        } catch (IOException e) {
            throw new LogException(
                    place() + ": replacing the files failed: " + e.getMessage() + ". The former files are here or in "
                            + successor,
                    e);
        }
    }

    /** Swaps the files, or those that are left. The folder that says so moves last. */
    private void moveIn(String aside) throws IOException {
        if (place.has(COPY)) {
            place.move(COPY, aside);
        }
        for (String folder : List.of(GROUPS, NODE)) {
            if (place.has(aside + NEXT + folder)) {
                if (place.has(folder)) {
                    place.move(folder, aside);
                }
                place.moveOut(folder, aside + NEXT.substring(0, NEXT.length() - 1));
            }
        }
    }

    /** Finishes a {@link #replace} that a crash has interrupted. */
    private void finishReplacement() throws IOException {
        for (String each : place.asides()) {
            if (isComplete(each)) {
                moveIn(each);
            }
        }
    }

    private boolean isComplete(String aside) throws IOException {
        String next = aside + NEXT + NODE;
        return place.has(next) && place.folder(next).list().contains(COMPLETE);
    }

    /** Returns whether a move of all files has failed halfway: only a new opening repairs that. */
    public boolean isHalfReplaced() {
        return replacing;
    }

    /** Removes the logs in {@link #successorDisk} that have not replaced the present ones. */
    public void giveUpSuccessor() {
        String made = successor + NEXT + GROUPS;
        try {
            if (replacing) {
                // The next opening needs them.
                return;
            }
            for (String group : !successor.isEmpty() && place.has(made) ? place.namesIn(made) : List.<String>of()) {
                Disk disk = place.folder(made + "/" + group);
                for (String name : disk.list()) {
                    disk.delete(name);
                }
                place.removeEmpty(made + "/" + group);
            }
            successor = "";
        } catch (IOException e) {
            throw new LogException(place() + ": removing " + made + " failed: " + e.getMessage(), e);
        }
    }

    private static byte[] identity(long clusterId, long replicaId) {
        return ByteBuffer.allocate(16).putLong(clusterId).putLong(replicaId).array();
    }

    private void recordName() {
        if (!node.isEmpty() && !node.equals(recorded)) {
            write(NAME, node.getBytes(StandardCharsets.UTF_8));
            recorded = node;
        }
    }

    String adopt(String name) {
        if (!(standing instanceof Standing.Initialised)) {
            throw refused(
                    place(),
                    Reason.NO_LOG,
                    "it says " + standing + ": there is no place in a cluster to take over",
                    null);
        }
        String before = recorded.isEmpty() ? "a node without a configured name" : "node '" + recorded + "'";
        node = name;
        recordName();
        return place() + " belonged to " + before + " and now belongs to node '" + name + "'";
    }

    private String reset(boolean force) {
        boolean fresh = standing.equals(new Standing.Empty(true)) && setAside.isEmpty();
        if (!fresh && !force) {
            throw refused(
                    place(),
                    Reason.NOT_EMPTY,
                    "it says " + standing + ": a reset makes the node forget this; use --force if you want that",
                    null);
        }
        try {
            if (fresh) {
                return AsideLogs.reset(place)
                        ? place() + " was reset: the logs that it had set aside no longer count"
                        : place() + " is empty: nothing to reset";
            }
            String into = moveAside(false);
            AsideLogs.reset(place);
            if (place.top().list().contains(JOINS_ONLY)) {
                place.top().delete(JOINS_ONLY);
                place.top().syncDirectory();
            }
            Standing before = standing;
            standing = new Standing.Empty(true);
            return place() + " was reset: it said " + before
                    + (place.has(into) ? "; the former files are kept in " + into : "");
        } catch (IOException e) {
            throw new LogException(place() + ": reset failed: " + e.getMessage(), e);
        }
    }

    /** Moves the logs first: the identity must not be missing while they are still there. */
    private String moveAside(boolean mayReturn) throws IOException {
        if (!mayReturn) {
            forgetClaim();
        }
        String into = place.has(place.lastAside() + MOVING) ? place.lastAside() : place.nextAside();
        if (place.has(NODE)) {
            // Logs that a crash parts from their identity would never return.
            place.folder(into + MOVING);
            replacing = true;
        }
        for (String folder : List.of(COPY, GROUPS, NODE)) {
            if (place.has(folder) && !place.has(into + "/" + folder)) {
                place.move(folder, into);
            }
        }
        if (place.has(into + MOVING)) {
            place.delete(into + MOVING);
        }
        replacing = false;
        recorded = "";
        note = null;
        return into;
    }

    private void load() throws IOException {
        finishReplacement();
        if (place.has(place.lastAside() + MOVING)) {
            moveAside(true);
        }
        try {
            standing = read();
        } catch (DamagedLogException e) {
            setAside("The record of this node's identity is damaged: " + e.getMessage());
        }
        if (!(standing instanceof Standing.Initialised)) {
            takeBack(any -> true);
        }
        if (standing instanceof Standing.Empty && !groups().isEmpty()) {
            setAside("There are logs of " + groups() + ", but no record of this node's identity");
        }
    }

    private Standing read() throws IOException {
        boolean mayFound = !place.top().list().contains(JOINS_ONLY);
        if (!place.has(NODE)) {
            return new Standing.Empty(mayFound);
        }
        Disk folder = place.folder(NODE);
        List<String> names = folder.list();
        if (names.contains(NAME)) {
            recorded =
                    StandardCharsets.UTF_8.decode(NodeFile.read(folder, NAME)).toString();
        }
        try {
            note = names.contains(GENERATION) ? GenerationNote.decode(NodeFile.read(folder, GENERATION)) : null;
        } catch (IllegalArgumentException e) {
            throw new DamagedLogException(GENERATION, 16, 0, String.valueOf(e.getMessage()));
        }
        if (names.contains(IDENTITY)) {
            ByteBuffer content = NodeFile.read(folder, IDENTITY);
            if (content.remaining() != 16) {
                throw new DamagedLogException(
                        IDENTITY, 16, 0, "the content has " + content.remaining() + " bytes instead of 16");
            }
            return new Standing.Initialised(content.getLong(), content.getLong());
        }
        if (!names.contains(ACCEPTANCE)) {
            return new Standing.Empty(mayFound);
        }
        try {
            return new Standing.Accepted(Acceptance.decode(NodeFile.read(folder, ACCEPTANCE)));
        } catch (IllegalArgumentException e) {
            throw new DamagedLogException(ACCEPTANCE, 16, 0, String.valueOf(e.getMessage()));
        }
    }

    private void write(String name, byte[] content) {
        try {
            NodeFile.write(place.folder(NODE), name, content);
        } catch (IOException e) {
            throw new LogException(
                    place() + ": writing " + name + " failed: " + e.getMessage()
                            + ". Stop this process, check the disk, and start again",
                    e);
        }
    }

    private static LogRefusedException refused(String place, Reason reason, String why, @Nullable Throwable cause) {
        return new LogRefusedException(reason, place + ": " + why, cause);
    }

    /**
     * Runs work for the owner on another thread. {@link #close} waits for it.
     *
     * @throws LogException if the directory is closed
     */
    public synchronized <T> T whileOpen(Supplier<T> work) {
        if (closed) {
            throw new LogException(place() + " is closed", null);
        }
        return work.get();
    }

    /** Closes the directory and releases its lock. */
    @Override
    public synchronized void close() {
        closed = true;
        try {
            place.top().close();
        } catch (IOException e) {
            throw new LogException(place() + ": releasing the lock failed: " + e.getMessage(), e);
        }
    }
}
