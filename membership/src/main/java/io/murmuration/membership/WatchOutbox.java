package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import io.murmuration.membership.WatchActor.Command;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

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
    private final Set<Command> waiting = new LinkedHashSet<>();
    private int room = WINDOW;
    private long mark = -1;

    WatchOutbox(ActorRef<Command> self, ActorRef<Command> peer) {
        this.self = self;
        this.peer = peer;
    }

    /** Sends a message when there is room. Returns false if an equal one is still waiting. */
    boolean add(Command message) {
        boolean isNew = waiting.add(message);
        send();
        return isNew;
    }

    /** Takes a message back. Returns whether it was still waiting. */
    boolean remove(Command message) {
        return waiting.remove(message);
    }

    void confirmed(long number) {
        if (room == 0 && number == mark) {
            mark--;
            room = WINDOW;
            send();
        }
    }

    /** Repeats the mark if the window is full, and returns whether it is. */
    boolean repeatIfFull() {
        if (room == 0) {
            peer.tell(new WatchActor.Stopped(mark, self));
            send(TRICKLE);
        }
        return room == 0;
    }

    private void send() {
        if (room > 0) {
            room -= send(room);
            if (room == 0) {
                peer.tell(new WatchActor.Stopped(mark, self));
            }
        }
    }

    /** Returns how many it has sent. */
    private int send(int most) {
        int sent = 0;
        for (Iterator<Command> next = waiting.iterator(); sent < most && next.hasNext(); sent++) {
            peer.tell(next.next());
            next.remove();
        }
        return sent;
    }
}
