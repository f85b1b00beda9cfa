package io.murmuration.lease.internal;

import akka.Done;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import io.murmuration.membership.SettingsReader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Starts {@link Formation} with the actor system, if the settings ask for it. */
public final class ClusterFormation implements Extension {

    private ClusterFormation() {}

    /** The id of the extension, which Akka loads when an actor system starts. */
    public static final class Id extends ExtensionId<ClusterFormation> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public ClusterFormation createExtension(ActorSystem<?> system) {
            FormationSettings settings =
                    FormationSettings.from(system.settings().config());
            // A configuration for Akka's cluster is often used with the local provider, in tests.
            boolean isAsked = SettingsReader.of(system.settings().config()).onOff(FormationSettings.ROOT + ".enabled");
            if (settings.enabled()
                    && (isAsked || system.classicSystem().settings().HasCluster())) {
                start(system, settings);
            }
            return new ClusterFormation();
        }
    }

    private static void start(ActorSystem<?> system, FormationSettings settings) {
        if (!system.classicSystem().settings().HasCluster()) {
            throw new IllegalArgumentException(FormationSettings.ROOT + " needs akka.actor.provider = cluster");
        }
        Formation formation = new Formation(system, settings, new OwnNode(Cluster.get(system)));
        // The node has left Akka's cluster in this phase, and still reaches the store.
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseClusterExitingDone(),
                        "murmuration-cluster-formation",
                        () -> formation.left().thenApply(removed -> Done.getInstance()));
        formation.start();
    }

    private record OwnNode(Cluster cluster) implements ClusterNode {

        @Override
        public UniqueAddress self() {
            return cluster.selfUniqueAddress();
        }

        @Override
        public Set<UniqueAddress> members() {
            Set<UniqueAddress> members = new HashSet<>();
            for (Member member : cluster.state().getMembers()) {
                if (!member.status().equals(MemberStatus.down())) {
                    members.add(member.uniqueAddress());
                }
            }
            return members;
        }

        @Override
        public boolean hasEnded() {
            return cluster.isTerminated() || cluster.selfMember().status().equals(MemberStatus.down());
        }

        /** Akka founds a cluster only for a list that begins with the own address. */
        @Override
        public void join(List<Address> others) {
            cluster.joinSeedNodes(others);
        }

        @Override
        public void found() {
            cluster.join(cluster.selfAddress());
        }

        @Override
        public void down() {
            cluster.down(cluster.selfAddress());
        }
    }
}
