package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import akka.actor.ActorRefProvider;
import akka.actor.InternalActorRef;
import akka.actor.VirtualPathContainer;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.dispatch.sysmsg.SystemMessage;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Delivery;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import io.murmuration.membership.internal.actor.DirectRef;
import io.murmuration.security.text.ShownText;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the reply to an ask travel on the link that has brought the question. There it shares a
 * frame with others, and outlasts a broken connection. An ask takes one message, so no order can
 * suffer. Thread-safe.
 */
final class Replies {

    private static final Logger LOG = LoggerFactory.getLogger(Replies.class);

    private final ActorRefProvider provider;
    private final Packing packing;
    private final Executor application;
    private final AtomicLong lost = new AtomicLong();

    Replies(ActorRefProvider provider, Packing packing, Executor application) {
        this.application = application;
        this.provider = provider;
        this.packing = packing;
    }

    /** Returns a reference for a path in a message, if that names an ask of its sender's node. */
    @Nullable
    ActorRef<?> forAsk(String path, Delivery<EntityMessage> question, LocalRegion<?> region) {
        String place = question.place();
        int name = place.lastIndexOf('/') + 1;
        // Akka's own names of temporary actors have this sign, and those of places have none.
        boolean isAsk = path.regionMatches(0, place, 0, name) && path.indexOf('$', name) >= 0;
        return isAsk && path.indexOf('/', name) < 0 && path.indexOf('#', name) < 0
                ? Adapter.toTyped(new AskRef(path, path.substring(name), question, region))
                : null;
    }

    /** Passes a reply to its ask on this node, unless that has ended. */
    void arrived(String name, EntityMessage reply) {
        InternalActorRef asker = ((VirtualPathContainer) provider.tempContainer()).getChild(name);
        if (asker == null) {
            return;
        }
        try {
            Object answer = packing.open(reply, Object.class);
            if (asker instanceof EntityAsk<?> ask) {
                ask.completeHere(answer);
            } else {
                asker.tell(answer, akka.actor.ActorRef.noSender());
            }
        } catch (Packing.Refused refused) {
            fail(asker, name, refused.ofReply());
        }
    }

    /**
     * Does the same on the dispatcher that completes these asks. Tasks that one of its threads
     * makes need no other thread to wake up, though an idle one takes them over.
     */
    void arrivedForEntities(List<Item.Reply<EntityMessage>> replies) {
        application.execute(() -> {
            for (Item.Reply<EntityMessage> reply : replies.subList(1, replies.size())) {
                application.execute(() -> arrived(reply.asker(), reply.content()));
            }
            arrived(replies.get(0).asker(), replies.get(0).content());
        });
    }

    /** Counts a lost reply. Only the ask of an entity can take a failure in its place. */
    void fail(akka.actor.ActorRef asker, String name, Loss loss) {
        if (Places.isAskOfEntity(name)) {
            asker.tell(new Failure(loss), akka.actor.ActorRef.noSender());
        }
        long total = lost.incrementAndGet();
        if (Long.bitCount(total) == 1) {
            LOG.warn("replies dropped: total={} reason={}", total, ShownText.one(loss.why()));
        }
    }

    /** Equal to Akka's reference for the same path, and written as that one is. */
    @SuppressWarnings("serial") // Akka serializes a reference as its path
    private final class AskRef extends DirectRef {

        private final String path;
        private final String name;
        private final Delivery<EntityMessage> question;
        private final LocalRegion<?> region;
        private final AtomicBoolean isUsed = new AtomicBoolean();
        private volatile @Nullable InternalActorRef remote;

        AskRef(String path, String name, Delivery<EntityMessage> question, LocalRegion<?> region) {
            super(provider);
            this.path = path;
            this.name = name;
            this.question = question;
            this.region = region;
        }

        private InternalActorRef remote() {
            InternalActorRef resolved = remote;
            if (resolved == null) {
                resolved = (InternalActorRef) provider.resolveActorRef(path);
                remote = resolved;
            }
            return resolved;
        }

        @Override
        public void $bang(Object reply, akka.actor.@Nullable ActorRef sender) {
            Packed packed = null;
            try {
                packed = packing.pack(reply, name, "");
            } catch (Packing.Refused refused) {
                // Akka may have a stream for large messages, and reports one that it drops.
                if (refused.ofReply().reason() != Reason.TOO_LARGE) {
                    fail(this, name, refused.ofReply());
                    return;
                }
            }
            if (isUsed.getAndSet(true)) {
                // The ask has its answer, which this one could overtake.
                provider.deadLetters().tell(reply, sender);
            } else if (packed == null || !region.reply(question, name, packed)) {
                remote().tell(reply, sender);
            }
        }

        @Override
        public ActorPath path() {
            return remote().path();
        }

        @Override
        public boolean isLocal() {
            return false;
        }

        @Override
        public void sendSystemMessage(SystemMessage message) {
            remote().sendSystemMessage(message);
        }
    }
}
