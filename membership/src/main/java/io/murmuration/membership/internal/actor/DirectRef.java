package io.murmuration.membership.internal.actor;

import akka.actor.ActorRefProvider;
import akka.actor.ActorRefScope;
import akka.actor.InternalActorRef;
import akka.actor.Nobody$;
import akka.dispatch.sysmsg.SystemMessage;
import scala.collection.Iterator;

/**
 * A reference without an actor: the thread that sends a message also handles it. It has no mailbox
 * that could fill up, and nothing starts, stops or restarts it.
 */
public abstract class DirectRef extends InternalActorRef implements ActorRefScope {

    private static final long serialVersionUID = 1;

    private final transient ActorRefProvider provider;

    protected DirectRef(ActorRefProvider provider) {
        this.provider = provider;
    }

    @Override
    public final ActorRefProvider provider() {
        return provider;
    }

    @Override
    public final boolean isTerminated() {
        return false;
    }

    @Override
    public final InternalActorRef getParent() {
        return Nobody$.MODULE$;
    }

    @Override
    public final InternalActorRef getChild(Iterator<String> names) {
        return names.hasNext() ? Nobody$.MODULE$ : this;
    }

    @Override
    public void sendSystemMessage(SystemMessage message) {}

    @Override
    public final void start() {}

    @Override
    public final void resume(Throwable cause) {}

    @Override
    public final void suspend() {}

    @Override
    public final void restart(Throwable cause) {}

    @Override
    public final void stop() {}
}
