package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.security.text.ShownText;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options and output of the commands that send requests to a running node. */
@Command(mixinStandardHelpOptions = true)
abstract class NodeCommandOptions implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private final NodeAddress address = new NodeAddress();

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    @Override
    public final Integer call() {
        check();
        try {
            return run();
        } finally {
            out().flush();
        }
    }

    /** Rejects invalid combinations of options, before any request is sent. */
    void check() {}

    /** Finds the node and sends it the requests. */
    int run() {
        return ask(connect());
    }

    /** Finds the node, which may have another address than before. */
    final NodeClient connect() {
        return address.connect(System.getenv());
    }

    /** Finds the nodes that can serve the command, at least one, in order of preference. */
    final List<NodeClient> connectAny() {
        return address.connectAny(System.getenv());
    }

    /** Sends the requests, prints the result and returns the exit code. */
    abstract int ask(NodeClient client);

    final boolean json() {
        return json;
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /**
     * Prints a value unchanged, byte by byte. A line end follows only on a terminal.
     */
    final void printValue(byte[] value) {
        String text = new String(value, StandardCharsets.UTF_8);
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), value)) {
            out().print(text);
        } else {
            out().flush();
            System.out.write(value, 0, value.length);
            System.out.flush();
        }
        if (Boolean.getBoolean("murmuration.terminal")) {
            out().println();
        }
        out().flush();
    }

    /** Prints a message to the error stream, apart from the result. */
    final void note(String text) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("murmuration: " + ShownText.lines(text));
        err.flush();
    }

    /**
     * Refuses a value that every node would refuse, before any request is sent.
     *
     * @param check throws what the library throws for such a value
     */
    final void allow(Runnable check) {
        try {
            check.run();
        } catch (CoordinationException | IllegalArgumentException refused) {
            throw usage(String.valueOf(refused.getMessage()));
        }
    }

    final ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Prints an event of a watch, with its time if that is wanted. */
    final void print(JsonNode event, Function<JsonNode, List<String>> text, TimeOfDay time) {
        print(
                time.in(event),
                json -> text.apply(json).stream()
                        .map(line -> time.before() + line)
                        .toList());
    }

    /** Prints a response whose text advises commands, which get the same choice of a node. */
    final void printAdvice(JsonNode answer, Function<JsonNode, List<String>> text) {
        print(answer, json -> text.apply(json).stream().map(address::inAdvice).toList());
    }

    /** Prints the response: with {@code --json} unchanged, else as text. */
    final void print(JsonNode answer, Function<JsonNode, List<String>> text) {
        if (json) {
            out().println(answer);
        } else {
            text.apply(answer).forEach(line -> out().println(ShownText.lines(line)));
        }
        out().flush();
    }

    /**
     * Prints a list of any length while it is read: with {@code --json} the whole response, else
     * some lines for each element.
     */
    final void printEach(NodeClient client, String path, String list, Function<JsonNode, List<String>> text) {
        if (json) {
            client.copy(path, out());
        } else {
            client.each(path, list, each -> text.apply(each).forEach(line -> out().println(ShownText.lines(line))));
        }
        out().flush();
    }
}
