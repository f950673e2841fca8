package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a login may get an address that another line uses, if it names that address or its pools have no spare one. Silence
 * alone never permits that, because a run is shorter than the day for which it withholds an address. The decision rests on the
 * packets, so that a wait that Nexus has ended by mistake cannot excuse itself.
 */
final class ForcedGrants implements Observer {
    private record Grant(AccessLine line, long atMillis) {}

    private final Run run;
    private final EventLoop loop;
    private final Observations seen;
    private final Map<String, List<Grant>> grants = new HashMap<>();
    private final Map<Bng, List<Long>> accountingOnMillis = new HashMap<>();
    private final Map<AccessLine, List<Long>> stopMillis = new HashMap<>();
    private final UnconfirmedSessions unconfirmed;

    ForcedGrants(Run run, Observations seen, UnconfirmedSessions unconfirmed) {
        this.run = run;
        this.loop = run.loop();
        this.seen = seen;
        this.unconfirmed = unconfirmed;
    }

    @Override
    public void received(Packet packet) {
        if (packet.line() == null) {
            accountingOnMillis
                    .computeIfAbsent(packet.bng(), first -> new ArrayList<>())
                    .add(loop.now());
        } else if (packet.isStop()) {
            stopMillis
                    .computeIfAbsent(packet.line(), first -> new ArrayList<>())
                    .add(loop.now());
        }
    }

    /** The line has got the address although it could take no other. */
    void add(String address, AccessLine line) {
        grants.computeIfAbsent(address, first -> new ArrayList<>()).add(new Grant(line, loop.now()));
        AddressUse use = seen.tables().useOf(address);
        if (use != null) {
            judge(use);
        }
    }

    /** Takes the protection from an address in use if a limit has permitted its grant to another line. */
    void judge(AddressUse use) {
        for (Grant grant : grants.getOrDefault(use.address, List.of())) {
            Exemption limit =
                    grant.line.equals(use.line) || grant.atMillis < use.login.sentMillis() ? null : limitOf(use, grant);
            if (limit != null && use.whyUnprotected == null) {
                use.loseProtection(limit, grant.atMillis);
            }
        }
    }

    /** Returns the limit under which both lines have the address, or null. The later line's Access-Accept may be the older one. */
    @Nullable
    Exemption ofDuplicate(AddressUse earlier, Connection later) {
        long sinceMillis = Math.min(later.login().sentMillis(), earlier.fromMillis);
        AddressUse overtaken = new AddressUse(later, earlier.address, earlier.pool);
        judge(overtaken);
        boolean isForced = grants.getOrDefault(earlier.address, List.of()).stream()
                .anyMatch(grant -> grant.atMillis >= sinceMillis);
        return !isForced ? null : earlier.whyUnprotected != null ? earlier.whyUnprotected : overtaken.whyUnprotected;
    }

    private @Nullable Exemption limitOf(AddressUse use, Grant grant) {
        if (grant.line.user().equals(use.line.user())) {
            return Exemption.SHARED_USER_NAME;
        }
        long heardMillis = Math.max(use.login.sentMillis(), unconfirmed.confirmedMillis(use, grant.atMillis))
                - UnconfirmedSessions.APPLY_MILLIS;
        if (accountingOnMillis.getOrDefault(use.login.bng(), List.of()).stream()
                .anyMatch(millis -> millis >= heardMillis && grant.atMillis - millis >= answerMillis(use))) {
            return Exemption.SILENT_AFTER_RESTART;
        }
        return stopMillis.getOrDefault(use.line, List.of()).stream()
                        .anyMatch(millis -> millis >= heardMillis && millis <= grant.atMillis)
                ? Exemption.STOP_OF_OTHER_SESSION
                : null;
    }

    /** Nexus assumes the requested interval until it has measured one, and a delayed report shortens the next measurement. */
    private long answerMillis(AddressUse use) {
        long intervalMillis =
                Math.min(use.connection.intervalMillis(), run.isp().shortestLeaseMillis() / 3);
        return (intervalMillis - Faults.TRANSIT_MILLIS_MAX) * 3 / 2;
    }
}
