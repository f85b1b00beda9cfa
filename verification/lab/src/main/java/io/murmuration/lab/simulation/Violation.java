package io.murmuration.lab.simulation;

/** A violated {@link Guarantee}. */
public final class Violation extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient Guarantee guarantee;

    public Violation(Guarantee guarantee, String what) {
        super(guarantee + " (" + guarantee.rule() + "): " + what);
        this.guarantee = guarantee;
    }

    /** Returns the violated guarantee. */
    public Guarantee guarantee() {
        return guarantee;
    }
}
