package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.RightsKeys;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A transaction on the copies of linked sites, and on the keys that describe them. */
final class SiteCommand extends TxnCommand {

    private static final Bytes STATES = Bytes.of("/_site/");
    private static final Bytes COPIES = Bytes.of("/_sites/");

    SiteCommand(Input in, Store store) {
        super(checked(txn(in)), FeatureLevel.SITES, store);
    }

    static Txn checked(Txn txn) {
        TxnValidation.checkRecipe(txn, List.of(STATES, COPIES));
        return txn;
    }

    /** No permission covers users and roles, so only nodes and the role root can send it. */
    @Override
    public RequiredRights needs() {
        return new RequiredRights("copy", "a linked site").write(RightsKeys.ALL);
    }

    /** Returns whether a range has only keys that describe copies. */
    static boolean isOfStates(KeyRange range) {
        return isWithin(STATES, range);
    }

    /** Returns the keys that a range has at its site; null if it is not within one copy. */
    static @Nullable KeyRange original(KeyRange range) {
        Bytes from = range.from();
        if (!from.startsWith(COPIES)) {
            return null;
        }
        int slash = COPIES.size();
        while (slash < from.size() && from.at(slash) != '/') {
            slash++;
        }
        Bytes site = Bytes.wrap(Arrays.copyOf(from.toArray(), slash)).concat(Bytes.of("/"));
        Bytes to = range.to();
        if (to == null || !isWithin(site, range)) {
            return null;
        }
        return new KeyRange(behind(site, from), to.startsWith(site) ? behind(site, to) : null);
    }

    /** Returns the toolkit's keys in the copy that has this range; null if it begins among them. */
    static @Nullable KeyRange reservedOfCopy(KeyRange range) {
        KeyRange original = original(range);
        if (original == null || TxnValidation.RESERVED.contains(original.from())) {
            return null;
        }
        int site = range.from().size() - original.from().size();
        return KeyRange.prefix(
                Bytes.wrap(Arrays.copyOf(range.from().toArray(), site)).concat(TxnValidation.RESERVED.from()));
    }

    private static boolean isWithin(Bytes prefix, KeyRange range) {
        Bytes to = range.to();
        return range.from().startsWith(prefix)
                && to != null
                && (to.startsWith(prefix)
                        || Objects.equals(to, KeyRange.prefix(prefix).to()));
    }

    private static Bytes behind(Bytes prefix, Bytes key) {
        return Bytes.wrap(Arrays.copyOfRange(key.toArray(), prefix.size(), key.size()));
    }
}
