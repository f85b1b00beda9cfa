package io.murmuration.lab.rules;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Who may know whom, and what pure code may do. */
final class LayerRules {

    static final String TOP = "io.murmuration.";

    /** The libraries: what an application embeds. */
    static final List<String> LIBRARIES =
            List.of("security", "failuredetector", "gossip", "membership", "consensus", "config", "services");

    /** Each module and the modules it may use. */
    static final Map<String, List<String>> ARROWS = new TreeMap<>(Map.ofEntries(
            Map.entry("security", List.of()),
            Map.entry("failuredetector", List.of()),
            Map.entry("gossip", List.of("failuredetector")),
            Map.entry("membership", List.of("security", "failuredetector", "gossip")),
            Map.entry("consensus", List.of("security", "failuredetector", "gossip", "membership")),
            Map.entry("config", List.of("security", "membership", "consensus")),
            Map.entry("services", List.of("security", "membership", "consensus")),
            Map.entry("management", LIBRARIES),
            Map.entry("lease", List.of("membership", "consensus")),
            Map.entry("bucket4j", List.of("consensus")),
            Map.entry("arbiter", List.of("consensus")),
            Map.entry("http", List.of("security")),
            Map.entry("etcd", List.of("http", "security", "gossip", "membership", "consensus")),
            Map.entry("zookeeper", List.of("security", "membership", "consensus")),
            Map.entry("consul", List.of("http", "security", "membership", "consensus", "services")),
            Map.entry("sites", List.of("security", "membership", "consensus", "services")),
            Map.entry("fencing", List.of()),
            Map.entry("testreport", List.of()),
            Map.entry("micrometer", with("management")),
            Map.entry("spring", with("management", "micrometer", "arbiter")),
            Map.entry("testkit", LIBRARIES),
            Map.entry("chat", List.of("membership", "consensus")),
            Map.entry("agent", with("management", "etcd", "zookeeper", "consul", "sites", "chat")),
            Map.entry("lab", with("management", "etcd", "zookeeper", "consul", "sites", "testkit", "chat", "agent")),
            Map.entry("benchmarks", LIBRARIES)));

    private static final Map<String, Integer> HASHING_COLLECTORS_TILL =
            Map.of("toSet", 0, "toUnmodifiableSet", 0, "toUnmodifiableMap", 3, "toMap", 3, "groupingBy", 2);

    /** What these packages hold beside values and arithmetic. */
    private static final String WORLDLY = "java\\.lang\\.(Thread.*|Runtime|Runtime\\$.*|Process.*)"
            + "|java\\.time\\.(Clock|InstantSource)|java\\.util\\.(Timer|ServiceLoader|Scanner).*";

    /** The deeper, the purer: below a module's root package all is pure but what is named here. */
    private static final DescribedPredicate<JavaClass> PURE = resideInAnyPackage(
                    TOP + "failuredetector..", TOP + "*.*..")
            .and(not(resideInAnyPackage(
                    TOP + "*.log..",
                    TOP + "*.transport..",
                    TOP + "*.internal..",
                    TOP + "*.discovery..",
                    TOP + "security..",
                    TOP + "management..",
                    TOP + "lease..",
                    TOP + "fencing..",
                    TOP + "arbiter..",
                    TOP + "spring..",
                    TOP + "agent..",
                    TOP + "chat..",
                    TOP + "benchmarks..",
                    TOP + "lab..",
                    TOP + "testkit..")))
            .as("are pure");

    private static final DescribedPredicate<JavaClass> KNOWN_TO_PURE = PURE.or(resideInAnyPackage(
                    "java.lang",
                    "java.lang.annotation",
                    "java.lang.invoke",
                    "java.lang.runtime",
                    "java.nio",
                    "java.nio.charset",
                    "java.time",
                    "java.time.zone",
                    "java.util",
                    "java.util.function",
                    "java.util.random",
                    "java.util.stream",
                    "org.jspecify..",
                    TOP + "security.text")
            .or(nameMatching("java\\.security\\.(MessageDigest|NoSuchAlgorithmException)"))
            .or(nameMatching(TOP + "security\\.internal\\.Fingerprint"))
            .or(nameMatching("java\\.net\\.URL(En|De)coder"))
            .and(not(nameMatching(WORLDLY))));

    private static final DescribedPredicate<JavaClass> PRODUCT = not(resideInAnyPackage(
                    TOP + "lab..", TOP + "benchmarks..", TOP + "testreport.."))
            .as("belong to the product");

    /** These read what programs or the kernel have written, or may not use {@code SavedText}. */
    private static final String OTHER_READERS = ".*\\.(SavedText"
            + "|Backup|BackupCommand|BackupFolder|DiskCache|FolderArbiter|RecordPart|RunDirectory|SyncedFile"
            + "|LockFile|MetricsPage|OpenFiles|ProgramFile|FileFence|ChatCommand|(Java)?Watchdog)(\\$.*)?";

    private LayerRules() {}

    /** Returns the libraries and these modules. */
    private static List<String> with(String... modules) {
        List<String> all = new ArrayList<>(LIBRARIES);
        all.addAll(List.of(modules));
        return all;
    }

    /** All rules, in the order in which they are best read. */
    static List<ArchRule> all() {
        List<ArchRule> rules = new ArrayList<>();
        rules.add(everyClassBelongsToAModule());
        ARROWS.forEach((module, mayUse) -> rules.add(arrows(module, mayUse)));
        rules.add(theDetectorNeedsTheJdkOnly());
        rules.add(theChatUsesThePublicApiOnly());
        LIBRARIES.forEach(module -> rules.add(roomsDoNotKnowTheirRoot(module)));
        rules.add(portsReachTheNodeThroughServingNode());
        rules.add(noCycles());
        rules.add(noCyclesOfInternals());
        rules.add(pureCodeKnowsOnlyPureCode());
        rules.add(pureCodeIsDeterministic());
        rules.add(actorsAreNotPublic());
        rules.add(wireMessagesAreValues());
        rules.add(librariesLeaveTheLogToTheirUser());
        rules.add(oneClassReadsSettings());
        rules.add(oneClassReadsTextFiles());
        return List.copyOf(rules);
    }

    static ArchRule everyClassBelongsToAModule() {
        String[] modules =
                ARROWS.keySet().stream().map(module -> TOP + module + "..").toArray(String[]::new);
        return classes()
                .should()
                .resideInAnyPackage(modules)
                .because("a new module needs its arrows: add it to LayerRules.ARROWS");
    }

    static ArchRule arrows(String module, List<String> mayUse) {
        List<String> known = new ArrayList<>(mayUse);
        known.add(module);
        String[] allowed = known.stream().map(name -> TOP + name + "..").toArray(String[]::new);
        return classes()
                .that()
                .resideInAPackage(TOP + module + "..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(allowed).or(not(resideInAnyPackage(TOP + "."))))
                .as(module + " uses no module of this project but " + mayUse)
                .because("arrows go one way: move the code down, or let the upper module hand in what is needed")
                .allowEmptyShould(true);
    }

    static ArchRule theDetectorNeedsTheJdkOnly() {
        return classes()
                .that()
                .resideInAPackage(TOP + "failuredetector..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(TOP + "failuredetector..", "java..", "org.jspecify.."))
                .because("the failure detector runs anywhere: it needs nothing but the JDK")
                .allowEmptyShould(true);
    }

    static ArchRule theChatUsesThePublicApiOnly() {
        return classes()
                .that()
                .resideInAPackage(TOP + "chat..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                TOP + "chat..",
                                TOP + "membership",
                                TOP + "membership.member..",
                                TOP + "membership.group..",
                                TOP + "consensus",
                                TOP + "consensus.api..")
                        .or(not(resideInAnyPackage(TOP + "."))))
                .because("the chat shows what every application can do: publish what it needs, or do without")
                .allowEmptyShould(true);
    }

    /**
     * Beside it, they may use what it hands out, their own start, the table of callers, and the
     * helpers of clients.
     */
    static ArchRule portsReachTheNodeThroughServingNode() {
        String internal = TOP + "consensus.internal.";
        DescribedPredicate<JavaClass> hidden = resideInAnyPackage(internal + ".")
                .and(not(resideInAnyPackage(internal + "port", internal + "client", internal + "caller")))
                .and(not(nameMatching(".*\\.node\\.(ServingNode|LocalTree|PortFigures|HeapShares)")));
        return noClasses()
                .that()
                .resideInAnyPackage(TOP + "etcd..", TOP + "zookeeper..", TOP + "consul..", TOP + "services..")
                .should()
                .dependOnClassesThat(hidden)
                .orShould()
                .accessTargetWhere(describe(
                        "takes the tree by itself",
                        access -> access.getTargetOwner().getSimpleName().equals("LocalTree")
                                && access.getName().equals("get")))
                .because("all ports and DNS get the same answer from the node: ask ServingNode, or extend it")
                .allowEmptyShould(true);
    }

    static ArchRule roomsDoNotKnowTheirRoot(String module) {
        return noClasses()
                .that()
                .resideInAPackage(TOP + module + ".*..")
                .and()
                .resideOutsideOfPackage(TOP + module + ".internal..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(TOP + module)
                .because(
                        "the root knows its rooms, never the reverse: put shared values into a pure public sub-package")
                .allowEmptyShould(true);
    }

    /** A root package and the internal packages below it may use each other. */
    static ArchRule noCycles() {
        return slices().assignedFrom(new RootWithInternals())
                .should()
                .beFreeOfCycles()
                .because("packages that need each other are one package")
                .allowEmptyShould(true);
    }

    static ArchRule noCyclesOfInternals() {
        return slices().matching(TOP + "(*).internal.(*)..")
                .should()
                .beFreeOfCycles()
                .because("references between internal packages go one way")
                .allowEmptyShould(true);
    }

    private static final class RootWithInternals implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            int internal = name.indexOf(".internal");
            return name.startsWith(TOP)
                    ? SliceIdentifier.of(internal < 0 ? name : name.substring(0, internal))
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages of " + TOP + "**";
        }
    }

    static ArchRule pureCodeKnowsOnlyPureCode() {
        return classes()
                .that(PURE)
                .should()
                .onlyDependOnClassesThat(KNOWN_TO_PURE)
                .because("pure code has no Akka, clock, thread, file, socket or log: take what it needs as an argument")
                .allowEmptyShould(true);
    }

    static ArchRule pureCodeIsDeterministic() {
        return noClasses()
                .that(PURE.or(resideInAnyPackage(TOP + "lab.algorithms", TOP + "lab.model")))
                .should()
                .accessTargetWhere(
                        describe("depends on the clock, on chance or on hash order", LayerRules::isUncertain))
                .because("the same seed replays the same trace: take time and generator as arguments; "
                        + "use lists, LinkedHashMap, TreeMap, EnumMap")
                .allowEmptyShould(true);
    }

    static ArchRule actorsAreNotPublic() {
        return noClasses()
                .that()
                .haveSimpleNameEndingWith("Actor")
                .and()
                .resideOutsideOfPackage(TOP + "*.internal..")
                .should()
                .bePublic()
                .because("users call the public API: make the actor package-private, or move it to an internal package")
                .allowEmptyShould(true);
    }

    static ArchRule wireMessagesAreValues() {
        return classes()
                .that(describe(
                        "are WireMessages",
                        type -> type.isAssignableTo(TOP + "membership.WireMessage")
                                && !type.getSimpleName().equals("WireMessage")))
                .should(new BeAWireValue())
                .because("the serializer must know every form: use records, enums and sealed interfaces")
                .allowEmptyShould(true);
    }

    static ArchRule librariesLeaveTheLogToTheirUser() {
        String[] libraries =
                LIBRARIES.stream().map(module -> TOP + module + "..").toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAnyPackage(libraries)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("ch.qos.logback..", "java.util.logging..", "org.apache.logging..")
                .because("libraries log through slf4j-api only")
                .allowEmptyShould(true);
    }

    static ArchRule oneClassReadsSettings() {
        String converting = "get(Int|Long|Double|Number|Boolean|String|Enum|Duration|Period|Temporal|Bytes|MemorySize"
                + "|Milliseconds|Nanoseconds|AnyRef)(List)?";
        return noClasses()
                .that(PRODUCT.and(not(nameMatching(TOP + "membership.SettingsReader"))))
                .should()
                .accessTargetWhere(describe(
                        "reads a value of Config",
                        access -> access.getTargetOwner().getName().equals("com.typesafe.config.Config")
                                && access.getName().matches(converting)))
                .because("Config cuts numbers, and knows fewer forms: use SettingsReader")
                .allowEmptyShould(true);
    }

    static ArchRule oneClassReadsTextFiles() {
        return noClasses()
                .that(PRODUCT.and(not(nameMatching(OTHER_READERS))))
                .should()
                .accessTargetWhere(describe("reads a file or the standard input", LayerRules::readsFile))
                .because("people save files with byte-order marks and in UTF-16: use SavedText")
                .allowEmptyShould(true);
    }

    private static boolean readsFile(JavaAccess<?> access) {
        String member = access.getName();
        return switch (access.getTargetOwner().getName()) {
            case "java.nio.file.Files" -> member.matches("read(String|All.*)|lines|new(BufferedReader|InputStream)");
            case "java.io.FileReader", "java.io.FileInputStream", "java.util.Scanner" -> member.equals("<init>");
            case "java.lang.System" -> member.equals("in");
            case "java.util.Properties" -> access.getTarget().getFullName().endsWith("load(java.io.InputStream)");
            case "com.typesafe.config.ConfigFactory" -> member.matches("parse(File.*|URL)");
            default -> false;
        };
    }

    private static boolean isUncertain(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getName();
        String member = access.getName();
        boolean call = access.getTarget() instanceof CodeUnitAccessTarget;
        int arity = access.getTarget() instanceof CodeUnitAccessTarget called
                ? called.getRawParameterTypes().size()
                : 0;
        if (call
                && List.of("now", "randomUUID", "parallel", "parallelStream", "identityHashCode")
                        .contains(member)) {
            return true;
        }
        return switch (owner) {
            case "java.lang.System" -> !member.equals("arraycopy");
            case "java.lang.Math", "java.lang.StrictMath" -> member.equals("random");
            case "java.util.Set", "java.util.Map" ->
                List.of("of", "ofEntries", "copyOf").contains(member);
            case "java.util.Random", "java.util.SplittableRandom" -> member.equals("<init>") && arity == 0;
            case "java.util.random.RandomGenerator" ->
                List.of("of", "getDefault").contains(member);
            case "java.util.Collections" -> member.equals("shuffle") && arity == 1;
            case "java.util.HashMap", "java.util.HashSet", "java.util.IdentityHashMap", "java.util.WeakHashMap" ->
                member.equals("<init>");
            case "java.util.stream.Collectors" -> arity <= HASHING_COLLECTORS_TILL.getOrDefault(member, -1);
            default -> false;
        };
    }

    /** A record, an enum, or a sealed interface over such. */
    private static final class BeAWireValue extends ArchCondition<JavaClass> {

        BeAWireValue() {
            super("be records, enums or sealed interfaces");
        }

        @Override
        public void check(JavaClass type, ConditionEvents events) {
            boolean fits = type.isRecord()
                    || type.isEnum()
                    || (type.isInterface() && type.reflect().isSealed());
            if (!fits) {
                events.add(SimpleConditionEvent.violated(
                        type, type.getFullName() + " is none of them in " + type.getSourceCodeLocation()));
            }
        }
    }
}
