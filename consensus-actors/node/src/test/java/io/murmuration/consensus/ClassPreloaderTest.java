package io.murmuration.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.membership.internal.variant.Variant;
import io.murmuration.membership.swim.Swim;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClassPreloaderTest {

    @Test
    void allRootsExistAndLeadToTheCoresButNotToRemoting() throws ClassNotFoundException {
        Set<Class<?>> loaded = ClassPreloader.load(getClass().getClassLoader());

        assertThat(loaded).contains(Swim.class, Raft.class, SegmentedLog.class).hasSizeLessThan(800);
        assertThat(loaded).noneMatch(type -> type.getName().matches(Variant.PACKAGE + "\\.(remote|stream)\\..*"));
    }
}
