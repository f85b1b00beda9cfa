package io.murmuration.services.catalog;

import io.murmuration.consensus.api.Bytes;
import java.util.Arrays;
import java.util.Locale;

/** Where the store keeps its copies of linked sites. */
public final class SiteKeys {
    /** The prefix of one key for each linked site: its name, with the state of its copy. */
    public static final String STATES = "/_site/";

    /** The prefix of all copies. */
    public static final String COPIES = "/_sites/";

    private SiteKeys() {}

    /**
     * Returns the name in small letters: its case does not count.
     *
     * @throws IllegalArgumentException if no site can have it: it is a label of names in DNS
     */
    public static String checkedName(String site) {
        if (!site.matches("[a-zA-Z0-9][\\w-]{0,62}") || site.matches("(?i)service|addr|ns")) {
            throw new IllegalArgumentException("the name of a site has 1 to 63 letters, digits, hyphens and "
                    + "underscores, begins with a letter or digit, and is not service, addr or ns: '" + site + "'");
        }
        return site.toLowerCase(Locale.ROOT);
    }

    /** Returns the key that describes the copy of a site. */
    public static Bytes state(String site) {
        return Bytes.of(STATES + site);
    }

    /** Returns the key at its site of a copied key. */
    public static Bytes original(String site, Bytes copied) {
        return Bytes.wrap(Arrays.copyOfRange(copied.toArray(), copies(site).size(), copied.size()));
    }

    /** Returns what stands before each copied key of a site, also those of instances. */
    public static Bytes copies(String site) {
        return Bytes.of(COPIES + site + "/");
    }
}
