package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code that was written against an earlier release compiles and links against this one. */
@Tag("lab")
class PublicApiTest {

    private static final List<String> PACKAGES = List.of(
            "io.murmuration.failuredetector",
            "io.murmuration.gossip",
            "io.murmuration.gossip.rumour",
            "io.murmuration.gossip.view",
            "io.murmuration.membership",
            "io.murmuration.membership.member",
            "io.murmuration.consensus",
            "io.murmuration.consensus.api",
            "io.murmuration.config",
            "io.murmuration.config.rollout",
            "io.murmuration.services",
            "io.murmuration.services.api",
            "io.murmuration.management",
            "io.murmuration.lease",
            "io.murmuration.fencing",
            "io.murmuration.micrometer",
            "io.murmuration.bucket4j",
            "io.murmuration.arbiter.jdbc",
            "io.murmuration.etcd",
            "io.murmuration.zookeeper",
            "io.murmuration.consul",
            "io.murmuration.sites",
            "io.murmuration.spring",
            "io.murmuration.spring.cloud",
            "io.murmuration.testkit.cluster",
            "io.murmuration.testkit.history",
            "io.murmuration.testkit.junit");

    private static final String BEFORE = """
            package io.murmuration.planted;

            public final class Api {
                public static final int LIMIT = 64;
                public Api(String name) {}
                public void removed() {}
                public void names(io.murmuration.membership.discovery.ContactPoints type) {}
                public void hidden() {}
                public Integer returns() { return 1; }
                public void takes(int number) {}
                public void takesMany(String... names) {}
                public static void isStatic() {}
                public void fails() throws java.io.IOException {}
                public <T extends Number> T bounded(T number) { return number; }
                public interface Listener { void changed(String name); }
                public interface Open {}
                public record Member(String name) implements Comparable<Member> {
                    public int compareTo(Member other) { return 0; }
                }
                public enum State { UP, DOWN }
                public static class Base { protected void started() {} }
                public static class Made {}
                public @interface Marked { int nodes() default 3; }
                static class Above<T> { public void inherited(T value) {} }
                public static final class Below extends Above<Integer> {}
            }
            """;

    private static final SortedSet<String> LINES = lines(BEFORE);

    @Test
    void thePublicApiIsKept() {
        CompatibilityList.read("public-api.txt")
                .assertKept(PublicApi.of(PACKAGES), "Add the new name, deprecate the old one, keep both working.");
    }

    @Test
    void everyIncompatibleChangeRemovesALine() {
        SortedSet<String> gone = new TreeSet<>(LINES);
        gone.removeAll(lines("""
                package io.murmuration.planted;

                public final class Api {
                    public static final int LIMIT = 65;
                    Api(String name) {}
                    void hidden() {}
                    public void names(io.murmuration.membership.discovery.ContactPoints type) {}
                    public Number returns() { return 1; }
                    public void takes(long number) {}
                    public void takesMany(String[] names) {}
                    public void isStatic() {}
                    public void fails() throws Exception {}
                    public <T extends Integer> T bounded(T number) { return number; }
                    public interface Listener { void changed(String name); void ended(); }
                    public sealed interface Open { record Only() implements Open {} }
                    public record Member(String name, int port) {
                        public int compareTo(Member other) { return 0; }
                    }
                    public enum State { UP }
                    public static final class Base { protected void started() {} }
                    public abstract static class Made {}
                    public @interface Marked { int nodes(); }
                    static class Above<T> { public void inherited(T value) {} }
                    public static final class Below extends Above<Long> {}
                }
                """));

        assertThat(gone)
                .containsExactly(
                        "planted.Api(String)",
                        "planted.Api.Base.started(): void",
                        "planted.Api.Base: open, users must provide nothing",
                        "planted.Api.Below.inherited(Integer): void",
                        "planted.Api.LIMIT: static int = 64",
                        "planted.Api.Listener: open, users must provide changed(String)",
                        "planted.Api.Made: class",
                        "planted.Api.Marked.nodes(): int default 3",
                        "planted.Api.Marked: open, users must provide nothing",
                        "planted.Api.Member(String)",
                        "planted.Api.Member: is a Comparable<planted.Api.Member>",
                        "planted.Api.Open: open, users must provide nothing",
                        "planted.Api.State.DOWN: constant",
                        "planted.Api.bounded<T extends Number>(T): T",
                        "planted.Api.fails(): void throws IOException",
                        "planted.Api.hidden(): void",
                        "planted.Api.isStatic(): static void",
                        "planted.Api.removed(): void",
                        "planted.Api.returns(): Integer",
                        "planted.Api.takes(int): void",
                        "planted.Api.takesMany(String...): void");
    }

    @Test
    void aCompatibleChangeKeepsEveryLine() {
        String after = BEFORE.replace("public void removed()", "@Deprecated public void removed()")
                .replace("Api(String name)", "Api(String other)")
                .replace("throws java.io.IOException", "throws java.io.IOException, IllegalStateException")
                .replace("changed(String name);", "changed(String name); default void ended() {}")
                .replace("UP, DOWN", "UP, DOWN, LEFT")
                .replace("protected void started()", "public void started()")
                .replace("final class Below extends Above<Integer> {}", """
                        class Below extends Above<Integer> {
                            @Override public void inherited(Integer number) {}
                            @Override public String toString() { return ""; }
                        }
                        """);

        assertThat(lines(after)).containsAll(LINES).hasSizeGreaterThan(LINES.size());
    }

    @Test
    void aTypeThatOnlyASignatureNamesBelongsToTheApi() {
        assertThat(LINES).contains("membership.discovery.ContactPoints: open, users must provide contactPoints()");
    }

    private static SortedSet<String> lines(String source) {
        return PublicApi.of(List.of("io.murmuration.planted"), source);
    }
}
