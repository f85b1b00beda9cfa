package io.murmuration.consensus.bootstrap;

import io.murmuration.membership.member.Member;

/**
 * What a member publishes as its endpoint {@value #ENDPOINT}, where a {@link NodeAdvertisement}
 * would be missing or say too little. Most members publish none.
 */
public enum Part {
    /** It has {@code role = client}, so it hosts no cluster and founds none. */
    CLIENT("client"),
    /** Consensus has stopped on it after an error. */
    STOPPED("stopped"),
    /** It had stopped, and takes part again. */
    RESUMED("resumed");

    /** The key in the endpoints of a member. */
    public static final String ENDPOINT = "store";

    private final String text;

    Part(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    public boolean isOf(Member member) {
        return text.equals(member.endpoint(ENDPOINT).orElse(""));
    }
}
