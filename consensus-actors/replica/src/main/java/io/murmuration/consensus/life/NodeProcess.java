package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The process in which a {@link NodeLife} runs. Callbacks come later, on the thread of that. */
public interface NodeProcess {

    /** How much a line of the log matters. */
    enum Level {
        INFO,
        WARN,
        ERROR
    }

    /** Returns monotonic nanoseconds, which may overflow. */
    long nowNanos();

    /** Returns a seed for random ids, different for every node, start and call. */
    long seed();

    void after(Duration delay, Runnable work);

    void log(Level level, String line);

    /** Returns the members as this node sees them. */
    MembershipView view();

    /** Returns those members with their advertisements. */
    Fleet fleet();

    /** Returns the live members whose clusters count; null while membership has not started. */
    @Nullable
    List<DiscoveredNode> discover();

    /** Returns who this node is; null until membership has bound its port. */
    @Nullable
    BootstrapSettings identity();

    /** Tells client and replicas where the replicas of a cluster are; 0 stands for none. */
    void locate(long cluster, List<DiscoveredNode> discovered);

    /** Looks the seeds up. There is no answer if that fails. */
    void lookUpSeeds(Consumer<List<Address>> then);

    /** Returns whether the settings name this node's own address as a seed. */
    boolean isFixedSeed();

    void advertise(NodeAdvertisement advertisement);

    /** Sends a message, which may be lost, duplicated or delayed. */
    void send(String endpoint, FoundingMessage message);

    /** Returns a host for the replicas of one cluster. They obey this permit. */
    LocalReplicas newReplicas(Permit permit);

    /** Names this cluster in all connections from now on. */
    void identify(long cluster);

    /** The node belongs to a cluster; {@code replica} is 0 if it has none. */
    void joined(long cluster, long replica);

    /** The node no longer belongs to its cluster as it did. */
    void left();

    /** The node may enter any cluster now. */
    void forgetCluster();

    /** The node has set a log aside that it cannot use, and joins as a new replica. */
    void rejoins(String why);

    /** Sets why the node is not ready; empty if it is. */
    void waiting(String why);

    /** The node takes no part in consensus, for this reason. */
    void failed(String why);

    /** Returns whether a person's recovery has the directory. */
    boolean isRecovering();

    /** Returns what the replicas of the store have answered last. */
    Survey survey();

    /** Asks them again. */
    void surveyAgain();
}
