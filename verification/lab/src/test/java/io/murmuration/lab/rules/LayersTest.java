package io.murmuration.lab.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("lab")
class LayersTest {

    private static final String WIRE = "package io.murmuration.membership; public interface WireMessage {}";

    private static JavaClasses project;

    @TempDir
    Path folder;

    @BeforeAll
    static void importClasses() {
        project = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("/internal/shaded/"))
                .importPackages("io.murmuration");
    }

    @TestFactory
    Stream<DynamicTest> packagesUseOnlyWhatTheyMay() {
        return LayerRules.all().stream()
                .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(project)));
    }

    @Test
    void everyModuleIsChecked() {
        // These are not on the class path of this module. TidyTest sees them.
        List<String> modules = LayerRules.ARROWS.keySet().stream()
                .filter(module -> !List.of("benchmarks", "spring", "bucket4j").contains(module))
                .toList();
        assertThat(project.stream().map(type -> type.getPackageName().split("\\.", -1)[2]))
                .containsAll(modules);
    }

    @Test
    void aClassOutsideOfAllModulesIsFound() {
        caught(LayerRules.everyClassBelongsToAModule(), "package io.murmuration.stray; class Stray {}");
    }

    @Test
    void anArrowThatPointsUpIsFound() {
        String upper = "package io.murmuration.membership; public class Upper {}";
        ArchRule rule = LayerRules.arrows("gossip", List.of("failuredetector"));

        caught(rule, upper, "package io.murmuration.gossip; class Lower { io.murmuration.membership.Upper upper; }");
    }

    @Test
    void anArrowThatPointsDownIsFine() {
        String lower = "package io.murmuration.gossip; public class Lower {}";
        String upper = "package io.murmuration.membership; class Upper { io.murmuration.gossip.Lower lower; }";

        LayerRules.arrows("membership", List.of("gossip")).check(Planted.compile(folder, lower, upper));
    }

    @Test
    void aDetectorThatNeedsALibraryIsFound() {
        caught(
                LayerRules.theDetectorNeedsTheJdkOnly(),
                "package io.murmuration.failuredetector; class Detector { org.slf4j.Logger log; }");
    }

    @Test
    void aChatThatReachesBehindTheApiIsFound() {
        caught(
                LayerRules.theChatUsesThePublicApiOnly(),
                "package io.murmuration.membership.swim; public class Swim {}",
                "package io.murmuration.chat; class Room { io.murmuration.membership.swim.Swim swim; }");
    }

    @Test
    void aPortThatReachesPastServingNodeIsFound() {
        caught(
                LayerRules.portsReachTheNodeThroughServingNode(),
                "package io.murmuration.consensus.internal.node; public class Host {}",
                "package io.murmuration.etcd; class Port { io.murmuration.consensus.internal.node.Host host; }");
    }

    @Test
    void aRoomThatKnowsItsRootIsFound() {
        caught(
                LayerRules.roomsDoNotKnowTheirRoot("membership"),
                "package io.murmuration.membership; public class Root {}",
                "package io.murmuration.membership.swim; class Swim { io.murmuration.membership.Root root; }");
    }

    @Test
    void aCycleIsFound() {
        caught(
                LayerRules.noCycles(),
                "package io.murmuration.testkit.a; public class A { io.murmuration.testkit.b.B b; }",
                "package io.murmuration.testkit.b; public class B { io.murmuration.testkit.a.A a; }");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "akka.actor.typed.ActorSystem<Void> field;",
                "org.slf4j.Logger field;",
                "java.nio.file.Path field;",
                "java.time.Clock field;",
                "java.util.concurrent.ConcurrentHashMap<String, String> field;",
                "Thread field;",
                "Runtime field;",
                "ThreadLocal<String> field;",
                "java.io.InputStream field;",
                "java.net.InetAddress field;",
            })
    @Tag("planted-bugs")
    void pureCodeThatKnowsTheWorldIsFound(String member) {
        caught(LayerRules.pureCodeKnowsOnlyPureCode(), pure(member));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "long f() { return System.nanoTime(); }",
                "long f() { return System.currentTimeMillis(); }",
                "Object f() { return java.time.Instant.now(); }",
                "Object f() { return java.util.UUID.randomUUID(); }",
                "double f() { return Math.random(); }",
                "Object f() { return java.util.random.RandomGenerator.getDefault(); }",
                "Object f() { return new java.util.Random(); }",
                "Object f() { return new java.util.HashMap<String, String>(); }",
                "java.util.function.Supplier<Object> f() { return java.util.HashSet::new; }",
                "Object f() { return java.util.Map.of(1, 2); }",
                "Object f() { return java.util.Set.copyOf(java.util.List.of(1)); }",
                "int f() { return System.identityHashCode(this); }",
                "void f(java.util.List<String> list) { java.util.Collections.shuffle(list); }",
                "Object f(java.util.List<String> list) { return list.parallelStream(); }",
                "Object f() { return java.util.stream.Stream.of(1).collect(java.util.stream.Collectors.toSet()); }",
            })
    @Tag("planted-bugs")
    void uncertainPureCodeIsFound(String member) {
        caught(LayerRules.pureCodeIsDeterministic(), pure(member));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Object f() { return new java.util.Random(7); }",
                "int f(java.util.random.RandomGenerator dice) { return dice.nextInt(6); }",
                "long now; long f() { return now; }",
                "void f() { throw new IllegalStateException(); } static class Wrong extends RuntimeException {}",
                "Object f() { return new java.util.LinkedHashMap<String, String>(); }",
                "Object f() { return java.util.List.of(1, 2); }",
                "void f(byte[] b) { System.arraycopy(b, 0, b, 1, 1); }",
                "Object f() { return \"a\".getBytes(java.nio.charset.StandardCharsets.UTF_8); }",
            })
    @Tag("planted-bugs")
    void pureCodeMayDoThis(String member) {
        JavaClasses planted = Planted.compile(folder, pure(member));

        LayerRules.pureCodeKnowsOnlyPureCode().check(planted);
        LayerRules.pureCodeIsDeterministic().check(planted);
    }

    @Test
    void aPublicActorIsFound() {
        caught(LayerRules.actorsAreNotPublic(), "package io.murmuration.gossip; public class GossipActor {}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"class", "interface"})
    void aWireMessageThatIsNoValueIsFound(String kind) {
        String word = kind.equals("class") ? "implements" : "extends";

        caught(
                LayerRules.wireMessagesAreValues(),
                WIRE,
                "package io.murmuration.chat; " + kind + " Said " + word + " io.murmuration.membership.WireMessage {}");
    }

    @Test
    void recordsEnumsAndSealedInterfacesMayTravel() throws IOException {
        JavaClasses planted = Planted.compile(
                folder,
                WIRE,
                "package io.murmuration.chat; sealed interface Line extends io.murmuration.membership.WireMessage {"
                        + " record Said(String text) implements Line {} enum Sign implements Line { BYE } }");

        withLoader(() -> LayerRules.wireMessagesAreValues().check(planted));
    }

    @Test
    void aLibraryThatChoosesItsLogIsFound() {
        caught(
                LayerRules.librariesLeaveTheLogToTheirUser(),
                "package io.murmuration.membership; class Loud { ch.qos.logback.classic.Logger log; }");
    }

    @Test
    void aSecondReaderOfSettingsIsFound() {
        caught(
                LayerRules.oneClassReadsSettings(),
                "package io.murmuration.consul; class Cut { int f(com.typesafe.config.Config c) {"
                        + " return c.getInt(\"port\"); } }");
    }

    @ParameterizedTest
    @ValueSource(strings = {"java.nio.file.Files.readAllLines(file)", "System.in"})
    void aSecondReaderOfTextIsFound(String read) {
        caught(
                LayerRules.oneClassReadsTextFiles(),
                "package io.murmuration.agent; class Raw { Object f(java.nio.file.Path file) throws Exception {"
                        + " return " + read + "; } }");
    }

    private static String pure(String member) {
        return "package io.murmuration.gossip.rumour; class Plant { " + member + " }";
    }

    private void caught(ArchRule rule, String... sources) {
        JavaClasses planted = Planted.compile(folder, sources);

        assertThatThrownBy(() -> withLoader(() -> rule.check(planted)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("because")
                .hasMessageContaining(".java");
    }

    private void withLoader(Runnable check) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(Planted.loader(folder));
        try {
            check.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
