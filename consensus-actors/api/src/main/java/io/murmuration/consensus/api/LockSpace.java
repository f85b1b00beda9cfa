package io.murmuration.consensus.api;

/** The kind of queue that a name belongs to. The ordinal is on the wire: only append. */
public enum LockSpace {
    /** Locks, read-write locks and semaphores, below {@code /_locks/}. */
    LOCKS("/_locks/", "lock"),
    /** Elections, below {@code /_elections/}. */
    ELECTIONS("/_elections/", "election"),
    /**
     * Locks on the paths of trees. Their keys lie among those of {@link #LOCKS}, so that the right
     * to the locks that start with {@code a/} is the right to the tree at {@code a}.
     */
    TREES("/_locks/", "tree lock");

    @SuppressWarnings("ImmutableEnumChecker") // Bytes are immutable
    private final Bytes prefix;

    private final String word;

    LockSpace(String prefix, String word) {
        this.prefix = Bytes.of(prefix);
        this.word = word;
    }

    /** Returns the prefix of the keys of all its queues. */
    public Bytes prefix() {
        return prefix;
    }

    /** Returns the key of the queue of a name, which itself has no value. */
    public Bytes queue(String name) {
        return prefix.concat(Bytes.of(this == TREES ? name + "/#tree" : name));
    }

    /** Returns a name as lists and rights have it: the path of a tree is followed by a slash. */
    public String listed(String name) {
        return this == TREES ? name + "/" : name;
    }

    /** Returns the word for one of them in messages. */
    public String word() {
        return word;
    }
}
