package io.murmuration.agent;

import io.murmuration.agent.cli.Murmuration;
import io.murmuration.membership.AkkaManifests;
import io.murmuration.security.internal.OpenFiles;
import java.io.IOException;
import java.security.Security;
import picocli.CommandLine;

/** The program {@code murmuration}: runs nodes, and sends requests to running ones. */
public final class AgentMain {

    private AgentMain() {}

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] args) throws InterruptedException {
        run(args);
    }

    /**
     * Does the same as {@link #main}.
     *
     * @param further commands of other modules
     */
    public static void run(String[] args, Class<?>... further) throws InterruptedException {
        // The JDK logs a security property that is set, and opens all jars to find a logger.
        Thread properties = new Thread(AgentMain::cacheNamesBriefly, "security-properties");
        properties.start();
        CommandLine line = Murmuration.commandLine(args, further);
        properties.join();
        limitHttpConnections();
        AkkaManifests.use();
        int exitCode = execute(line, args);
        System.out.flush();
        System.exit(exitCode);
    }

    private static int execute(CommandLine line, String[] args) {
        try {
            return line.setExpandAtFiles(false).execute(ArgumentFiles.expand(line, args));
        } catch (IOException e) {
            line.getErr().println("murmuration: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
    }

    /** The JDK's HTTP server has only this limit, which holds for each server of the process. */
    private static void limitHttpConnections() {
        String limit = Integer.toString(OpenFiles.ofProcess().part(Integer.MAX_VALUE) + 64);
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", limit);
    }

    /**
     * By default the JVM caches an address for 30 s and an unknown name for 10 s. Addresses of pods
     * change.
     */
    private static void cacheNamesBriefly() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "1");
        }
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
}
