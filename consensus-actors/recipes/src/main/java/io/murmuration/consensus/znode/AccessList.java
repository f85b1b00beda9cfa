package io.murmuration.consensus.znode;

import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.util.List;

/** Who may do what with one znode. */
public record AccessList(List<Entry> entries) {

    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;

    /** With the longest ids, so many fit the value of a znode. */
    public static final int MAX_ENTRIES = 256;

    /** Allows everything to everybody. It is stored as a list without entries. */
    public static final AccessList OPEN =
            new AccessList(List.of(new Entry(READ | WRITE | CREATE | DELETE | ADMIN, Identity.ANYONE)));

    /** Gives an identity a sum of rights. */
    public record Entry(int rights, Identity identity) {}

    public AccessList {
        entries = List.copyOf(entries);
    }

    /** Returns whether a client that has shown these identities has one of these rights. */
    public boolean allows(int rights, List<Identity> shown) {
        return (rightsOf(shown) & rights) != 0;
    }

    /** Returns the sum of the rights that a client has. */
    int rightsOf(List<Identity> shown) {
        int rights = shown.contains(Identity.SUPER) ? -1 : 0;
        for (Entry entry : entries) {
            Identity meant = entry.identity;
            if ((entry.rights & ~rights) != 0 && (meant.equals(Identity.ANYONE) || meant.includesOneOf(shown))) {
                rights |= entry.rights;
            }
        }
        return rights;
    }

    /** Throws {@link ZnodeError#NO_AUTH} unless it {@link #allows} this. */
    public void check(int rights, List<Identity> shown) {
        if (!allows(rights, shown)) {
            throw ZnodeError.NO_AUTH.exception();
        }
    }

    /** Returns how many bytes {@link #write} writes at most. */
    public int sizeBytes() {
        int bytes = Integer.BYTES;
        for (int i = 0; !equals(OPEN) && i < entries.size(); i++) {
            Identity identity = entries.get(i).identity;
            bytes += 8 + 3 * (identity.scheme().length() + identity.id().length());
        }
        return bytes;
    }

    void write(Output out) {
        List<Entry> written = equals(OPEN) ? List.of() : entries;
        out.i4(written.size());
        for (Entry entry : written) {
            entry.identity.write(out.i4(entry.rights));
        }
    }

    static AccessList read(Input in) {
        int count = in.count(MAX_ENTRIES, "entries of an access list");
        return count == 0 ? OPEN : new AccessList(in.list(count, each -> new Entry(each.i4(), Identity.read(each))));
    }
}
