package io.murmuration.benchmarks.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folders of the benchmarks.
 *
 * @param benchmarks the folder of this module
 */
public record Home(Path benchmarks) {

    private static final String SET_BY_RUN = "murmuration.benchmarks";

    /** Libraries of the benchmarks themselves. */
    private static final Pattern NOT_IN_SERVICES =
            Pattern.compile("(bc(pkix|prov|util)|jmh|jopt|commons-math3|picocli|HdrHistogram)-");

    /**
     * Returns the folders that the start script has set.
     *
     * @throws IllegalStateException if it has not
     */
    public static Home told() {
        String told = System.getProperty(SET_BY_RUN);
        if (told == null) {
            throw new IllegalStateException("-D" + SET_BY_RUN + " is not set: start by verification/benchmarks/run");
        }
        return new Home(Path.of(told).toAbsolutePath().normalize());
    }

    /** Where servers store their data: on the disk of the sources, never in memory. */
    Path work(String benchmark) {
        return benchmarks.resolve("target").resolve(benchmark);
    }

    /** Returns {@link #work}, created and empty. */
    public Path freshWork(String benchmark) throws IOException {
        return Rota.fresh(work(benchmark));
    }

    /** The command that starts a node, in the top folder of the project. */
    Path launcher() {
        return benchmarks.resolve("../../murmuration").normalize();
    }

    /** The program that the launcher has built, and starts. */
    Path program() {
        return benchmarks
                .resolve("../../tooling/agent/target/launcher/app/murmuration.jar")
                .normalize();
    }

    boolean hasLauncher() {
        return Files.isExecutable(launcher());
    }

    boolean hasPeer(String name) {
        return Files.isRegularFile(peer(name).resolve("peer.jar"));
    }

    private Path peer(String name) {
        return benchmarks.resolve("peers").resolve(name).resolve("target/quick/app");
    }

    /** The command of a JVM with a peer's client, its dependencies and the load loop. */
    public List<String> peerJvm(String name, List<String> options, String main) {
        String classPath = String.join(
                File.pathSeparator,
                peer(name).resolve("peer.jar").toString(),
                peer(name).resolve("lib") + File.separator + "*",
                app().resolve("benchmarks.jar").toString());
        List<String> command = new ArrayList<>(List.of(java()));
        command.addAll(options);
        command.add("-Dlogback.configurationFile=" + benchmarks.resolve("peers/logback.xml"));
        command.addAll(List.of("-cp", classPath, main));
        return command;
    }

    /** The command of a JVM that runs code of this module. */
    List<String> ownJvm(List<String> options, String main) {
        return ownJvm(options, app().resolve("lib") + File.separator + "*", main);
    }

    /** The same with the launcher's libraries, so that it logs its warnings. */
    public List<String> loggingJvm(List<String> options, String main) {
        List<String> all = new ArrayList<>(options);
        all.add("-Dlogback.configurationFile=" + benchmarks.resolve("peers/logback.xml"));
        String libraries = Stream.of(app().resolve("lib"), program().resolveSibling("lib"))
                .map(folder -> folder + File.separator + "*")
                .collect(Collectors.joining(File.pathSeparator));
        return ownJvm(all, libraries, main);
    }

    /** The same with only the libraries that a service gets with murmuration-consensus-actors. */
    public List<String> serviceJvm(List<String> options, String main) throws IOException {
        return serviceJvm(libraries(), options, main);
    }

    /** The same with the libraries in a folder, which may be those of another release. */
    List<String> serviceJvm(Path folder, List<String> options, String main) throws IOException {
        try (Stream<Path> jars = Files.list(folder)) {
            String libraries = jars.filter(jar -> !NOT_IN_SERVICES
                            .matcher(String.valueOf(jar.getFileName()))
                            .lookingAt())
                    .map(Path::toString)
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
            return ownJvm(options, libraries, main);
        }
    }

    private List<String> ownJvm(List<String> options, String libraries, String main) {
        List<String> command = new ArrayList<>(List.of(java()));
        command.addAll(options);
        command.addAll(List.of("-cp", app().resolve("benchmarks.jar") + File.pathSeparator + libraries, main));
        return command;
    }

    /** The folder with the jars of this build. */
    Path libraries() {
        return app().resolve("lib");
    }

    private Path app() {
        return benchmarks.resolve("target/quick/app");
    }

    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
