package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of links, of the lives of workers and entities, and of their placement. */
final class ActorsBugs {

    private static final String GIVES_UP = "peer.abandoned++; settled(peer, message.number, NOT_CONFIRMED);";

    static final List<Bug> ALL = List.of(
            Bug.of("link", "a link takes the items of a repeated frame again")
                    .at("entity.Link", "return isNext ?", "return frame.number() <= received ?")
                    .foundBy("AT_MOST_ONCE", "REPLIES"),
            Bug.of("link", "a link does not repeat a lost frame")
                    .at("entity.Link", "lost.serial = send(lost.number, lost.items);", "")
                    .foundBy("PROGRESS"),
            Bug.of("link", "a node that stops does not tell its peers")
                    .at("entity.Region", "peers.leave();", "")
                    .foundBy("ALL_HANDLED"),
            Bug.of("outbox", "a message of unknown fate is sent to the successor")
                    .at("entity.Outbox", GIVES_UP, "returned(peer, message.number);")
                    .foundBy("AT_MOST_ONCE", "TRUE_END"),
            Bug.of("outbox", "silence is taken for delivery")
                    .at("entity.Outbox", GIVES_UP, "settled(peer, message.number, null);")
                    .foundBy("TRUE_END"),
            Bug.of("outbox", "messages go to the successor while earlier ones may still return")
                    .at("entity.Outbox", "lane.hasReturned || lane.token != route.token ||", "")
                    .foundBy("ORDER", "PROGRESS", "ALL_HANDLED"),
            Bug.of("outbox", "returned messages wait behind later ones")
                    .at("entity.Lane", "waiting.addFirst(last);", "waiting.addLast(last);")
                    .foundBy("ORDER"),
            Bug.of("outbox", "a node that stops does not report the messages that still wait")
                    .at("entity.Outbox", "lane.waiting.forEach(message -> end(message, waiting));", "")
                    .foundBy("ONE_END"),
            Bug.of("outbox", "the ask of a stopping actor waits for a move that waits for it")
                    .at(
                            "entity.Outbox",
                            "lane.refusedToken == route.token || isBehindBacklog(lane)",
                            "isBehindBacklog(lane)")
                    .foundBy("ASKS_IN_TIME"),
            Bug.of("lives", "the next life of an entity starts while the last one stops")
                    .at("entity.Lives", "if (entity == null) {", "if (entity == null || entity.stopping) {")
                    .foundBy("ONE_LIFE"),
            Bug.of("placement", "a node whose links fail is never reported")
                    .at("entity.LinkReports", "own.put(place, other);", "")
                    .foundBy("HANDED_OVER"),
            Bug.of("placement", "a report stands although its node answers again")
                    .at("entity.LinkReports", "|| links.answers(place)", "")
                    .foundBy("PROGRESS"));

    private ActorsBugs() {}
}
