package io.murmuration.benchmarks.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Reads commands from the standard input of a client process, one on each line, and prints one line
 * as the response to each, until the input ends. A command that fails is answered by {@code error}
 * and the reason.
 */
public final class Answering {

    private Answering() {}

    /** Executes a command, given as words. */
    @FunctionalInterface
    public interface Commands {
        String answer(List<String> words) throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Keeps the standard output for responses, because libraries may print. */
    public static PrintStream ownOutput() {
        PrintStream answers = System.out;
        System.setOut(System.err);
        return answers;
    }

    public static BufferedReader input() {
        return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    }

    public static void serve(BufferedReader lines, PrintStream answers, Commands commands)
            throws IOException, InterruptedException {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            answers.println(answer(List.of(line.strip().split(" +", -1)), commands));
            answers.flush();
        }
    }

    private static String answer(List<String> words, Commands commands) throws InterruptedException {
        try {
            return commands.answer(words);
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            return "error not understood: " + words;
        } catch (ExecutionException | TimeoutException | IllegalStateException e) {
            e.printStackTrace();
            return "error " + e;
        }
    }

    public static String unknown(List<String> words) {
        return "error no such command: " + words;
    }
}
