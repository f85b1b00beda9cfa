package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.gossip.topic.Note;
import io.murmuration.membership.member.Tags;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * What {@code event} and {@code query} share: each sends a payload, or receives those of others.
 */
abstract class TopicOptions extends NodeCommandOptions {

    @Parameters(index = "0", paramLabel = "NAME", description = "1 to 128 visible ASCII characters.")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "PAYLOAD | COMMAND",
            hideParamSyntax = true,
            description = "Up to 1,024 bytes to send, or the command to run, after --.")
    private List<String> rest = new ArrayList<>();

    @Option(names = "--tag", paramLabel = "KEY=VALUE", description = "Only to members with this tag. Repeatable.")
    private List<String> tags = new ArrayList<>();

    @Option(names = "--stdin", description = "Send the standard input as the payload.")
    private boolean stdin;

    final void checkSending() {
        allow(() -> Note.checkTopic(name));
        if (rest.size() > (stdin ? 0 : 1)) {
            throw usage("give one PAYLOAD, in quotes if it has spaces, or --stdin");
        } else if (!stdin && payload().length > Note.MAX_BYTES) {
            throw usage("the payload has " + payload().length + " bytes, the limit is " + Note.MAX_BYTES);
        }
        Map<String, String> wanted = new TreeMap<>();
        for (String tag : tags) {
            String[] parts = tag.split("=", 2);
            if (parts.length < 2 || wanted.put(parts[0], parts[1]) != null) {
                throw usage("--tag must be KEY=VALUE, once for each key, not '" + tag + "'");
            }
        }
        allow(() -> new Tags(wanted));
    }

    /** @param option makes the command receive */
    final void checkReceiving(String option) {
        allow(() -> Note.checkTopic(name));
        if (stdin || !tags.isEmpty()) {
            throw usage(option + " excludes --tag and --stdin, which are for the sender");
        }
        ProgramFile.check(rest, ExitCode.USAGE);
    }

    final byte[] payload() {
        return stdin
                ? GivenInput.read(null, Note.MAX_BYTES)
                : String.join("", rest).getBytes(StandardCharsets.UTF_8);
    }

    final List<String> program() {
        return rest;
    }

    final String name() {
        return name;
    }

    /** Returns a path with the name and the tags. */
    final RequestPath path(String route) {
        RequestPath path = new RequestPath(route).with("name", name);
        tags.forEach(tag -> path.with("tag", tag));
        return path;
    }

    /** Throws if the event says that a stream has failed or ended. */
    static void checkGoesOn(String type, JsonNode event) {
        if (type.equals("failed")) {
            throw new CommandFailure(ExitCode.FAILED, event.path("error").asText(), event);
        } else if (type.equals("ended")) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "the stream has ended: " + event.path("why").asText());
        }
    }

    static CommandFailure closed() {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                "the node closed the stream: it left, your keys were revoked, or this command was too slow");
    }
}
