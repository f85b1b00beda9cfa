package io.murmuration.membership;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.swim.Effects.Note;
import io.murmuration.security.internal.BoundedMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Logs membership events. Suspicions and failures are logged with the observers, the length of the
 * silence and its φ.
 */
final class MembershipLog {

    private static final long REPEAT_NANOS = 60_000_000_000L;
    private static final int MAX_REMEMBERED = 128;
    private static final int MAX_SEEDS = 8;

    private final Logger log;
    private final Map<Warning, Long> warnings = BoundedMap.firstInFirstOut(MAX_REMEMBERED);
    private String seeds = "";

    private record Warning(Address from, Object about) {}

    MembershipLog(Logger log) {
        this.log = log;
    }

    /** Sets the seeds, for the log. */
    void seeds(List<Address> found) {
        seeds = found.stream().limit(MAX_SEEDS).map(Address::toString).collect(Collectors.joining(","))
                + (found.size() > MAX_SEEDS ? " and " + (found.size() - MAX_SEEDS) + " more" : "");
    }

    void event(MembershipEvent event) {
        switch (event) {
            case MembershipEvent.MemberUp up ->
                log.info(
                        "member up: member={} address={} tags={}",
                        up.member().id(),
                        up.member().address(),
                        up.member().tags());
            case MembershipEvent.MemberSuspected suspected -> {
                Evidence why = suspected.evidence();
                log.info(
                        "member suspected: member={} by={} silence={} phi={}",
                        suspected.member().id(),
                        why.observers(),
                        why.silence(),
                        rounded(why.phi()));
            }
            case MembershipEvent.MemberFailed failed -> {
                Evidence why = failed.evidence();
                log.warn(
                        "member failed: member={} by={} silence={} phi={} quorum={}{}",
                        failed.member().id(),
                        why.observers(),
                        why.silence(),
                        rounded(why.phi()),
                        why.quorum(),
                        why.refused() ? " port=refuses" : "");
            }
            case MembershipEvent.MemberRestarted restarted ->
                log.info(
                        "member restarted: member={} former={}",
                        restarted.member().id(),
                        restarted.former());
            case MembershipEvent.MemberChanged changed -> logChange(changed);
            default -> logView(event);
        }
    }

    private void logChange(MembershipEvent.MemberChanged changed) {
        if (changed instanceof MembershipEvent.TagsChanged) {
            log.debug("member changed: member={}", changed.member());
            return;
        }
        String phrase = changed instanceof MembershipEvent.MemberRecovered
                ? "member recovered"
                : changed instanceof MembershipEvent.MemberLeft ? "member left" : "member reaffirmed";
        log.info(
                "{}: member={} state={} incarnation={}",
                phrase,
                changed.member().id(),
                changed.member().state(),
                changed.member().incarnation());
    }

    private void logView(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberRemoved removed) {
            log.info("member record expired: member={}", removed.id());
        } else if (event instanceof MembershipEvent.ViewIsolated) {
            log.warn("view isolated: no other member answers, the view may be outdated and no failures are reported");
        } else if (event instanceof MembershipEvent.ViewConnected) {
            log.info("view connected: other members answer again");
        } else if (event instanceof MembershipEvent.SelfSuperseded superseded) {
            log.error("superseded: a newer process uses this node's name: by={}", superseded.by());
        }
    }

    /** Artery drops what the other variant sends, so that no packet could tell this reason. */
    void seedsMayBeOfOtherVariant() {
        log.warn("with murmuration.membership.transport = artery, nodes on Akka and on Pekko cannot exchange"
                + " messages: if the seeds are of the other kind, use the transport udp on all nodes");
    }

    void note(Note note, long nowNanos) {
        if (note instanceof Note.SeedsSilent silent) {
            log.warn(
                    "no seed answers, this node starts a cluster of its own and keeps trying (a seed that ignores a "
                            + "node logs why): seeds={} for={} ms",
                    seeds,
                    silent.forMillis());
        } else if (note instanceof Note.PacketRefused refused) {
            if (isNew(new Warning(refused.from(), refused.reason()), nowNanos)) {
                log.warn(
                        "packets refused: from={} reason={} detail={}",
                        refused.from(),
                        refused.reason(),
                        refused.detail());
            }
        } else if (note instanceof Note.JoinRefused refused) {
            if (isNew(new Warning(refused.from(), refused.id()), nowNanos)) {
                log.warn(
                        "join refused: member={} from={} reason={} detail={}",
                        refused.id(),
                        refused.from(),
                        refused.reason(),
                        refused.detail());
            }
        } else if (note instanceof Note.NameShared shared) {
            log.warn(
                    "two live nodes have the same name: name={} address={} other={}: give each node its own"
                            + " name, and each installation its own cluster name",
                    shared.name(),
                    shared.held(),
                    shared.other());
        } else if (note instanceof Note.VersionWritten written) {
            log.info("protocol version changed: all live members understand version={}", written.version());
        } else if (note instanceof Note.Paused paused) {
            log.warn("this process was paused: for={} ms", paused.millis());
        } else if (note instanceof Note.Refuted refuted) {
            log.info(
                    "suspicion of this node refuted: incarnation={} accused-by={}",
                    refuted.incarnation(),
                    refuted.by());
        }
    }

    /**
     * Returns whether a warning about an address was not logged within the last minute. The packets
     * that cause it may come often.
     */
    private boolean isNew(Warning warning, long nowNanos) {
        Long last = warnings.get(warning);
        if (last != null && nowNanos - last < REPEAT_NANOS) {
            return false;
        }
        warnings.remove(warning);
        warnings.put(warning, nowNanos);
        return true;
    }

    /** φ is an estimate, so one decimal place is enough. */
    private static double rounded(double phi) {
        return Math.round(phi * 10) / 10.0;
    }
}
