package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusMissingAttribute;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.statemachine.model.Bng;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Counts each BNG's packets that lack an attribute which docs/guides/bng-settings.md recommends. Thread-safe; does no I/O. */
public final class MissingAttributes {
    private final BoundedTable<String, Map<Recommended, Counts>> bngs =
            new BoundedTable<>(() -> new EnumMap<>(Recommended.class));
    private final InstantSource clock;

    /** The names are part of the API. */
    private enum Recommended {
        USER_NAME,
        NAS_IDENTIFIER,
        ACCT_SESSION_ID,
        CIRCUIT_ID,
        CLASS,
        ACCT_DELAY_TIME,
        ADDRESS,
        FURTHER_ADDRESS
    }

    private static final class Counts {
        final EventCounter logins = new EventCounter();
        final EventCounter reports = new EventCounter();
    }

    MissingAttributes(InstantSource clock) {
        this.clock = clock;
    }

    public void checkLogin(Bng bng, RadiusPacket login) {
        count(bng, missingIdentifiers(login), counts -> counts.logins);
    }

    /** Checks a Start, Interim-Update or Stop that is not a service's. */
    void checkReport(Bng bng, RadiusPacket report, ReportedAddresses addresses, ClassAttribute classAttribute) {
        Set<Recommended> missing = missingIdentifiers(report);
        if (classAttribute.leases().isEmpty() && !report.isCopy()) { // Nexus has not answered the login of a copy
            missing.add(Recommended.CLASS);
        }
        if (report.text("Acct-Delay-Time").isEmpty()) {
            missing.add(Recommended.ACCT_DELAY_TIME);
        }
        if (report.isInterimUpdate()) { // a Start may precede IPCP or DHCPv6, and a Stop may follow their failure
            if (addresses.entries().isEmpty()) {
                missing.add(Recommended.ADDRESS);
            } else if (addresses.entries().size() + addresses.routes().size()
                    < classAttribute.leases().size()) {
                missing.add(Recommended.FURTHER_ADDRESS);
            }
        }
        count(bng, missing, counts -> counts.reports);
    }

    private static Set<Recommended> missingIdentifiers(RadiusPacket packet) {
        Set<Recommended> missing = EnumSet.noneOf(Recommended.class);
        if (packet.text("User-Name").isEmpty()) {
            missing.add(Recommended.USER_NAME);
        }
        if (packet.nasName().isEmpty()) {
            missing.add(Recommended.NAS_IDENTIFIER);
        }
        if (packet.text("Acct-Session-Id").isEmpty()) {
            missing.add(Recommended.ACCT_SESSION_ID);
        }
        if (packet.agentCircuitId().isEmpty()) {
            missing.add(Recommended.CIRCUIT_ID);
        }
        return missing;
    }

    private void count(Bng bng, Set<Recommended> missing, Function<Counts, EventCounter> counter) {
        if (missing.isEmpty()) {
            return;
        }
        long now = clock.millis();
        bngs.update(RadiusCounters.name(bng), now, row -> {
            for (Recommended attribute : missing) {
                counter.apply(row.computeIfAbsent(attribute, added -> new Counts()))
                        .add(now);
            }
        });
    }

    /** Returns at most as many entries as a report lists, which bounds the message between the nodes. */
    List<RadiusMissingAttribute> read(long sinceMillis) {
        List<RadiusMissingAttribute> entries = new ArrayList<>();
        bngs.read(
                sinceMillis,
                row -> row.value.forEach((attribute, counts) -> {
                    long logins = counts.logins.since(sinceMillis);
                    long reports = counts.reports.since(sinceMillis);
                    if (logins + reports > 0 && entries.size() < BoundedTable.ROWS_MAX) {
                        entries.add(RadiusMissingAttribute.newBuilder()
                                .setBng(row.key)
                                .setAttribute(attribute.name())
                                .setLogins(logins)
                                .setReports(reports)
                                .build());
                    }
                }));
        return entries;
    }
}
