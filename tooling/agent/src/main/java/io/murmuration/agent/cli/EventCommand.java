package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sends an event to the members, or follows events. */
@Command(
        name = "event",
        description = "Sends an event to all members, or prints or handles the events that arrive.",
        customSynopsis = {
            "murmuration event NAME [PAYLOAD] [--tag KEY=VALUE]... [OPTIONS]",
            "       murmuration event --follow NAME [OPTIONS] [-- COMMAND...]"
        },
        footer = {
            "",
            "An event arrives at most once, and is not stored. COMMAND runs for one event at",
            "a time, with the payload as its standard input. It finds in its environment:",
            "MURMURATION_EVENT, the name; MURMURATION_SENDER; MURMURATION_LAMPORT_TIME.",
            "If it fails, that is printed, and the next event is handled.",
            "",
            "Exit code 1 if no member has the tags. With --follow, 3 if the node stops, or if",
            "1,000 events wait in it."
        })
final class EventCommand extends TopicOptions {

    @Option(
            names = {"-f", "--follow"},
            description = "Print each event of this name, or run COMMAND for it, until interrupted.")
    private boolean follow;

    @Option(names = "--once", description = "With --follow: exit after the first event; with 1 if COMMAND fails.")
    private boolean once;

    @Mixin
    private final TimeOfDay time = new TimeOfDay();

    private boolean failed;

    @Override
    void check() {
        if (follow) {
            checkReceiving("--follow");
        } else if (once || time.isShown()) {
            throw usage("--once and --time need --follow");
        } else {
            checkSending();
        }
    }

    @Override
    int ask(NodeClient client) {
        String path = path("/events").toString();
        if (!follow) {
            JsonNode answer = client.send("POST", path, payload());
            failed = answer.path("members").asInt() == 0;
            print(answer, sent -> List.of(failed ? "no live member has these tags" : "event " + name() + " sent"));
        } else if (!client.followUntil(path, (type, event) -> onEvent(client, type, event))) {
            throw closed();
        }
        return failed ? ExitCode.FAILED : ExitCode.OK;
    }

    private boolean onEvent(NodeClient client, String type, JsonNode event) {
        checkGoesOn(type, event);
        String sender = KvText.shown(event, "sender");
        if (json() || (type.equals("event") && program().isEmpty())) {
            print(event, each -> List.of(sender + ": " + KvText.shown(each, "payload")), time);
        } else if (type.equals("following")) {
            note("following " + name() + " at " + KvText.shown(event, "self"));
        } else if (type.equals("gap")) {
            note("events of " + sender + " may have been lost");
        }
        if (type.equals("event") && !program().isEmpty()) {
            String problem = new HandlerProgram(client, program()).handle(event);
            failed = !problem.isEmpty();
            if (failed) {
                note("event of " + sender + ": " + problem);
            }
        }
        return once && type.equals("event");
    }
}
