package io.nexus.server.simulation;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the checkers know of one lease. They see when it begins and ends, but not the sessions that Nexus stores in it. */
final class Lease {
    final String address;
    final long beganMillis;

    /** The user name under which Nexus stores the lease. */
    final String subscriber;

    /** The logins that were given the lease. */
    final Set<VisibleLine> logins = new HashSet<>();

    /** The BNGs of these logins, and of the line's late Starts. */
    final Set<Bng> bngs = new HashSet<>();

    /** The line that has used the lease last, or whose packet began it; null if that is unknown. */
    @Nullable
    AccessLine line;

    /** A report has begun the lease under another user name than that of its line. */
    boolean hasReportedName;

    /** When the earliest lease began whose sessions this one may list, because reports have resumed it. */
    long originMillis;

    boolean hasProbableEnd;

    /** Another line or device has reported the address. */
    boolean isDisputed;

    long endedMillis = Long.MAX_VALUE;

    Lease(String address, String subscriber, @Nullable AccessLine line, long beganMillis) {
        this.address = address;
        this.subscriber = subscriber;
        this.line = line;
        this.beganMillis = beganMillis;
    }

    boolean isActive() {
        return endedMillis == Long.MAX_VALUE;
    }

    /** True if the lease has had a login that the packets do not prove to be from the same line as this one, or no login. */
    boolean mayBeOfAnotherLine(AccessLine caller, Login login) {
        return seemsAtAnotherBng(caller, login) || mayBeOfAnotherLine(login.visible());
    }

    boolean mayBeOfAnotherLine(VisibleLine visible) {
        return isDisputed
                || logins.isEmpty()
                || !logins.stream()
                        .allMatch(earlier ->
                                earlier.userName().equals(visible.userName()) && earlier.isProvablySame(visible));
    }

    boolean seemsAtAnotherBng(AccessLine caller, Login login) {
        return (caller.hasTakenSecondProxySince(beganMillis) || bngs.size() > 1)
                && !login.visible().isProvablySameAtAnyBng(login.visible());
    }
}
