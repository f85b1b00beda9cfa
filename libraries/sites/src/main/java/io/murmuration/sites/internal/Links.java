package io.murmuration.sites.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Surroundings;
import io.murmuration.services.ServicesSettings;
import io.murmuration.services.internal.Members;
import io.murmuration.services.internal.OwnLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the links of a node. */
public final class Links {

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    /** The cluster that keeps the copies, and this node of it. */
    record Home(Kv kv, GroupAdmin admin, String node, LongSupplier wallMillis) {}

    private Links() {}

    /** Lets this node campaign for each of the links, as soon as it is a member. */
    public static void start(ActorSystem<?> system, List<LinkSettings> links) {
        for (String gap : gaps(ServicesSettings.from(system.settings().config()).failover(), links)) {
            LOG.warn("a failover has no effect, unless another node's link differs: reason={}", gap);
        }
        start(
                system,
                links,
                link -> CompletableFuture.supplyAsync(
                        () -> SourceSite.open(link), system.dispatchers().lookup(DispatcherSelector.blocking())));
    }

    /** @param open connects to the site of a link */
    static void start(
            ActorSystem<?> system, List<LinkSettings> links, Function<LinkSettings, CompletionStage<SourceSite>> open) {
        Coordination coordination = Coordination.get(system);
        if (!isMember(coordination)) {
            LOG.warn(
                    "settings without effect: key={} advice=give them to members, as a client copies no site",
                    LinkSettings.ROOT);
            return;
        }
        links.forEach(link -> OwnLinks.of(system).add(link.site(), link.scope()));
        Members members = Members.of(Membership.get(system), true);
        members.whenJoined(() -> {
            Home home = new Home(
                    coordination.kv(), coordination.admin(), members.view().self(), wallMillis(system));
            for (LinkSettings settings : links) {
                Link link = new Link(home, settings, () -> open.apply(settings));
                Election election = election(coordination, settings.site());
                link.campaign(election);
                StandIn standIn = new StandIn(
                        home,
                        settings,
                        () -> open.apply(settings),
                        coordination.election("murmuration/stand-in/" + settings.site()));
                Election.Observation leaders = election.observe(standIn::observe);
                system.getWhenTerminated().thenRun(() -> {
                    link.stopped("this node has ended");
                    leaders.close();
                    standIn.stop();
                });
            }
        });
    }

    /** Says of each failover that these links do not serve which setting lacks what. */
    static List<String> gaps(Map<String, List<String>> failover, List<LinkSettings> links) {
        List<String> gaps = new ArrayList<>();
        failover.forEach((service, sites) -> {
            for (String site : sites) {
                String names =
                        "murmuration.services.failover." + service + " names " + site + ", but " + LinkSettings.ROOT;
                LinkSettings link = links.stream()
                        .filter(each -> each.site().equals(site))
                        .findFirst()
                        .orElse(null);
                if (link == null) {
                    gaps.add(names + " has no such site");
                } else if (!service.equals("*") && !link.scope().hasService(service)) {
                    gaps.add(names + "." + site + ".services lacks " + service);
                }
            }
        });
        return gaps;
    }

    static boolean isMember(Coordination coordination) {
        return coordination.settings().contacts().addresses().isEmpty();
    }

    static Election election(Coordination coordination, String site) {
        return coordination.election("sites/" + site);
    }

    /** Returns the wall clock of a node. */
    public static LongSupplier wallMillis(ActorSystem<?> system) {
        LongSupplier micros = Surroundings.of(system).wallMicros();
        return () -> micros.getAsLong() / 1_000;
    }
}
