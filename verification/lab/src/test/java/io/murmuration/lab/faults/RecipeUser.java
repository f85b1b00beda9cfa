package io.murmuration.lab.faults;

import io.murmuration.config.ConfigService;
import io.murmuration.config.FollowedDocument;
import io.murmuration.consensus.Coordination;
import io.murmuration.services.Services;
import io.murmuration.services.api.ServiceDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;

/**
 * A program that takes an item from a queue and never finishes it, waits at a barrier, offers a
 * service and uses documents, until it is killed. It prints what happens, each as a line.
 */
final class RecipeUser {

    static final String NAME = "a";
    static final String QUEUE = "tasks";
    static final String BARRIER = "start";
    static final String SERVICE = "billing";
    static final int PARTIES = 3;
    static final List<String> DOCUMENTS = List.of("flag", "limits");

    private static final String MARK = "user: ";
    private static final int ANSWER_SECONDS = 60;

    private RecipeUser() {}

    /** Returns what the program has printed, of the lines of its log. */
    static List<String> said(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(MARK))
                .map(line -> line.substring(MARK.length()))
                .toList();
    }

    @SuppressWarnings("SystemOut") // the test reads it there
    private static void say(String what) {
        System.out.println(MARK + what);
    }

    /** Returns the document, its content and the revision from which the node uses it. */
    static String text(FollowedDocument now) {
        return now.document()
                .map(document -> document.name() + " " + document.text() + " at " + document.revision())
                .orElse(now.name() + " missing");
    }

    /** Arguments: its directory, and the gossip port of a node. */
    public static void main(String[] arguments) throws Exception {
        ClientNode node =
                ClientNode.start(NAME, Path.of(arguments[0]), List.of(Integer.valueOf(arguments[1])), ANSWER_SECONDS);
        Coordination coordination = node.coordination();
        for (String document : DOCUMENTS) {
            ConfigService.get(node.system()).follow(document, now -> say(text(now)));
        }
        coordination
                .queue(QUEUE)
                .withPrefetch(1)
                .consume(item -> say("has " + item.content().utf8()));
        Services.get(node.system())
                .register(ServiceDefinition.of(SERVICE, 8080))
                .registered()
                .thenAccept(instance -> say("offers " + instance.service()));
        CompletionStage<Void> waiting =
                coordination.barrier(BARRIER, PARTIES).arrive(Duration.ofSeconds(10L * ANSWER_SECONDS));
        waiting.thenRun(() -> say("all have arrived"));
        new CountDownLatch(1).await();
    }
}
