package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Reads a set in the order in which it was written, as the sets of a state are read. It changes
 * nothing that is written. Akka creates it by its name in {@code murmuration-jackson.conf}.
 */
public final class SetOrder extends SimpleModule {

    private static final long serialVersionUID = 1;

    public SetOrder() {
        addAbstractTypeMapping(Set.class, LinkedHashSet.class);
    }
}
