package io.murmuration.benchmarks.load;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/**
 * An HTTP server with one route, in a process that may embed a library. It prints {@code started}
 * once the library has started, and {@code ready} after the library's first write. Then it answers
 * commands, one a line, until its input ends:
 *
 * <pre>
 * footprint   footprint HEAP THREADS: bytes in use after a full collection, and live threads
 * </pre>
 */
public final class TinyService {

    private static final byte[] PAGE = "hello\n".getBytes(StandardCharsets.UTF_8);

    private TinyService() {}

    /** A library that the service embeds. */
    @FunctionalInterface
    public interface Library {
        /** Starts it and returns its first write, which the caller executes. */
        Callable<?> start() throws Exception;
    }

    /** Runs the service without a library. */
    public static void main(String[] arguments) throws Exception {
        run(() -> () -> "nothing to write");
    }

    /** Runs the service with a library. Ends the JVM when its input ends, or if this fails. */
    public static void run(Library library) throws Exception {
        PrintStream answers = Answering.ownOutput();
        try (BufferedReader commands = Answering.input()) {
            openServer();
            Callable<?> firstWrite = library.start();
            say(answers, "started");
            firstWrite.call();
            say(answers, "ready");
            Answering.serve(
                    commands,
                    answers,
                    words -> words.get(0).equals("footprint") ? footprint() : Answering.unknown(words));
        } catch (Exception e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void openServer() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, PAGE.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(PAGE);
            }
        });
        server.start();
    }

    private static void say(PrintStream answers, String line) {
        answers.println(line);
        answers.flush();
    }

    private static String footprint() {
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        return "footprint " + heap + " " + ManagementFactory.getThreadMXBean().getThreadCount();
    }
}
