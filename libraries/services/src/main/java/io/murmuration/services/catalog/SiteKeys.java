package io.murmuration.services.catalog;

import io.murmuration.consensus.api.Bytes;

/** Where the store keeps its copies of linked sites. */
public final class SiteKeys {
    /** The prefix of one key for each linked site, which ends with its name and describes its copy. */
    public static final String STATES = "/_site/";

    /** The prefix of all copies. */
    public static final String COPIES = "/_sites/";

    private SiteKeys() {}

    /** Returns what stands before each copied key of a site, such as {@code /_services/billing/alpha:8080}. */
    public static Bytes copies(String site) {
        return Bytes.of(COPIES + site + "/");
    }
}
