package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import io.murmuration.membership.WatchActor.Command;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Paces the messages of a {@link WatchActor} to that of one other node. They share Artery's queue
 * with those of the application, which would lose its own if thousands of watches began or ended at
 * once.
 *
 * <p>Each window ends with a mark, and the next begins when that is confirmed. The mark is a report
 * with a negative number: no watch has one, and all releases confirm each report.
 */
final class WatchOutbox {

    /** An eighth of Artery's queue. The answers to the other node's window take as much. */
    static final int WINDOW = 128;

    /** So many follow a repeated mark. A queue that overflows has room for few at a time. */
    static final int TRICKLE = 4;

    private final ActorRef<Command> self;
    private final ActorRef<Command> peer;

    /** With their recipients: a report must not reach a later process at that address. */
    private final Map<Command, ActorRef<Command>> waiting = new LinkedHashMap<>();

    private final Map<Command, ActorRef<Command>> renewals = new LinkedHashMap<>();
    private int room = WINDOW;
    private long mark = -1;

    WatchOutbox(ActorRef<Command> self, ActorRef<Command> peer) {
        this.self = self;
        this.peer = peer;
    }

    /** Sends a message when there is room. Returns false if an equal one is still waiting. */
    boolean add(Command message, ActorRef<Command> to) {
        boolean isNew = waiting.put(message, to) == null;
        send();
        return isNew;
    }

    /** Sends a renewal when no other message waits. */
    void renew(Command message, ActorRef<Command> to) {
        renewals.put(message, to);
        send();
    }

    /** Takes a message back. Returns whether it was still waiting, and was no renewal. */
    boolean remove(Command message) {
        renewals.remove(message);
        return waiting.remove(message) != null;
    }

    void confirmed(long number) {
        if (room == 0 && number == mark) {
            mark--;
            room = WINDOW;
            send();
        }
    }

    boolean isFull() {
        return room == 0;
    }

    /** Repeats the mark if the window is full, and returns whether it is. */
    boolean repeatIfFull() {
        if (room == 0) {
            peer.tell(new WatchActor.Stopped(mark, self, null));
            send(waiting, TRICKLE);
        }
        return room == 0;
    }

    private void send() {
        if (room > 0) {
            room -= send(waiting, room);
            room -= send(renewals, room);
            if (room == 0) {
                peer.tell(new WatchActor.Stopped(mark, self, null));
            }
        }
    }

    /** Returns how many it has sent. */
    private static int send(Map<Command, ActorRef<Command>> messages, int most) {
        int sent = 0;
        for (var all = messages.entrySet().iterator(); sent < most && all.hasNext(); sent++) {
            Map.Entry<Command, ActorRef<Command>> next = all.next();
            next.getValue().tell(next.getKey());
            all.remove();
        }
        return sent;
    }
}
