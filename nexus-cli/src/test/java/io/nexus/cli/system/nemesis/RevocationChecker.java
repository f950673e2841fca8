package io.nexus.cli.system.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks that no <em>late write</em> succeeded or took effect. A late write began after the revocation of its key was
 * acknowledged.
 *
 * <p>The one exception is in docs/reference/access-control.md: a node that is cut off goes on with allocations and session
 * records for {@code security.revocation_window}. For example, if n3 is isolated and has not confirmed a revocation, then it
 * may store a session record ten seconds later. It may not store a subscriber record, and n1 may store neither.
 *
 * @param outages the periods of the faults
 */
record RevocationChecker(Duration window, List<Outage> outages) {
    /** The majority of a segment's three voters. */
    private static final int SEGMENT_QUORUM = 2;

    /**
     * An acknowledged revocation.
     *
     * @param unconfirmedNodes the nodes that the response named as not having applied it
     */
    record Revocation(String keyName, long acknowledgedNanos, Set<String> unconfirmedNodes) {}

    /**
     * A write that began after its key's revocation was acknowledged.
     *
     * @param name the name that the write stores
     * @param node the node that received it
     * @param succeeded false if it was refused or its outcome is unknown
     */
    record LateWrite(
            Revocation revocation,
            WriteKind kind,
            String name,
            String node,
            long startNanos,
            long endNanos,
            boolean succeeded) {}

    /** The time from the injection of a fault until every replica has caught up again. */
    record Outage(long fromNanos, long untilNanos, boolean affectsNetwork) {}

    /** @param storedNames the names of the writes whose effect some node has in the end */
    List<String> check(List<LateWrite> writes, Set<String> storedNames) {
        List<String> violations = new ArrayList<>();
        for (LateWrite write : writes) {
            if ((write.succeeded || storedNames.contains(write.name)) && !isPermitted(write)) {
                violations.add(String.format(
                        Locale.ROOT,
                        "%s %s at %s %s, although it began %d ms after key %s was revoked (not confirmed by %s)",
                        write.kind,
                        write.name,
                        write.node,
                        write.succeeded ? "succeeded" : "took effect",
                        delay(write).toMillis(),
                        write.revocation.keyName,
                        write.revocation.unconfirmedNodes));
            }
        }
        return violations;
    }

    private boolean isPermitted(LateWrite write) {
        return !write.kind.isAdministrative
                && delay(write).compareTo(window) <= 0
                && outages.stream()
                        .filter(outage ->
                                write.endNanos - outage.fromNanos >= 0 && outage.untilNanos - write.startNanos >= 0)
                        .anyMatch(outage -> mayBeCutOff(write, outage));
    }

    /**
     * The receiving node performs a record write. An unknown leader performs an allocation, and needs a quorum. With an intact
     * network, that leader hears of the revocation unless no node of its quorum has applied it.
     */
    private static boolean mayBeCutOff(LateWrite write, Outage outage) {
        Set<String> unconfirmed = write.revocation.unconfirmedNodes;
        return write.kind == WriteKind.ALLOCATION
                ? unconfirmed.size() >= (outage.affectsNetwork ? 1 : SEGMENT_QUORUM)
                : unconfirmed.contains(write.node);
    }

    private static Duration delay(LateWrite write) {
        return Duration.ofNanos(write.startNanos - write.revocation.acknowledgedNanos);
    }
}
