package io.murmuration.membership;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.annotation.InternalApi;
import akka.cluster.Cluster;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import akka.remote.RemoteWatcher;
import com.typesafe.config.Config;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * The mailbox of Akka's remote watcher. Akka silently drops a {@code context.watch} of an actor on
 * a node outside its own cluster; this logs a warning for it. Akka creates this class by name.
 */
@InternalApi
public final class RemoteWatcherMailbox implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteWatcherMailbox.class);

    /** Limit of warnings. */
    private static final int MOST = 100;

    private final boolean isDropped;

    /** Called by Akka. */
    public RemoteWatcherMailbox(ActorSystem.Settings settings, Config config) {
        isDropped =
                !SettingsReader.of(settings.config()).onOff("akka.remote.use-unsafe-remote-features-outside-cluster");
    }

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return isDropped && system.isDefined() ? new Queue(system.get()) : new UnboundedMailbox.MessageQueue();
    }

    private static final class Queue extends UnboundedMailbox.MessageQueue {

        private static final long serialVersionUID = 1;

        private final transient ActorSystem system;
        private final transient Set<String> warned = ConcurrentHashMap.newKeySet();

        Queue(ActorSystem system) {
            this.system = system;
        }

        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
            if (envelope.message() instanceof RemoteWatcher.WatchRemote watch && !isInAkkaCluster(watch.watchee())) {
                warn(watch.watcher(), watch.watchee());
            }
            super.enqueue(receiver, envelope);
        }

        private boolean isInAkkaCluster(ActorRef watched) {
            return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
                    .anyMatch(member -> member.address().equals(watched.path().address()));
        }

        /** Actors of one kind have names that differ in numbers, or names from Akka, such as $a. */
        private void warn(ActorRef watcher, ActorRef watched) {
            String path = watcher.path().toStringWithoutAddress();
            if (path.equals("/system/" + MembershipNode.WATCH_NAME)) {
                return; // It also asks the other node, which is what the warning advises.
            }
            if (warned.size() < MOST && warned.add(path.replaceAll("\\$[^/]*|\\d+", "*"))) {
                LOG.warn(
                        "context.watch has no effect, Terminated will never come: watcher={} watched={} advice=use"
                                + " Membership.watch for actors of other nodes",
                        path,
                        watched.path());
            }
        }
    }
}
