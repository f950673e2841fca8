package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks at each Access-Accept that no session of another user name has the address. No fault of the accounting is an excuse. */
final class ReuseChecker implements Observer {
    /** A subscriber has had the lease of an address in use, before the pools had the promise. */
    private record EarlyLease(AddressUse use, String subscriber) {}

    private final Run run;
    private final SimulatedCluster cluster;
    private final SessionTables tables;
    private final List<ListingTimer> timers;
    private final Map<String, Login> latestLogins = new HashMap<>();
    private final Set<EarlyLease> earlyLeases = new HashSet<>();
    private long promiseMillis = Long.MAX_VALUE;
    private int logins;

    ReuseChecker(Run run, SimulatedCluster cluster, SessionTables tables, List<ListingTimer> timers) {
        this.run = run;
        this.cluster = cluster;
        this.tables = tables;
        this.timers = timers;
        cluster.listenToRows(this::rowChanged);
    }

    private void rowChanged(String address, @Nullable UnitRow row) {
        AddressUse use = tables.useOf(address);
        if (promiseMillis == Long.MAX_VALUE && use != null && row instanceof AllocationRow) {
            earlyLeases.add(new EarlyLease(use, row.holder().subscriber().toLowerCase(Locale.ROOT)));
        }
    }

    /** Returns how many logins have led to a connection. */
    int logins() {
        return logins;
    }

    @Override
    public void received(Packet packet) {
        if (promiseMillis == Long.MAX_VALUE && timers.stream().allMatch(ListingTimer::hasTwoTables)) {
            promiseMillis = run.loop().now();
        }
    }

    @Override
    public void accepted(Connection connection) {
        logins++;
        Login login = connection.login();
        boolean hasPromise = promiseMillis < login.sentMillis();
        List<AddressUse> duplicates = tables.usesOf(connection).toList();
        for (AddressUse earlier : duplicates) {
            run.finding(Kind.ADDRESS_ON_TWO_LINES, earlier.line, earlier.address)
                    .unless(Exemption.SHARED_USER_NAME, haveOneName(login, earlier.login))
                    .unless(Exemption.BEFORE_TWO_TABLES, !hasPromise)
                    .unless(
                            Exemption.LEASED_BEFORE_TWO_TABLES,
                            earlyLeases.contains(
                                    new EarlyLease(earlier, login.userName().toLowerCase(Locale.ROOT))))
                    .report(connection.line() + " and " + earlier.line + " use " + earlier.address);
        }
        // The run continues as if the first line had gone offline without a Stop.
        duplicates.forEach(earlier -> earlier.line.hangUp(false));
        for (String address : connection.addresses().values()) {
            PoolEntry pool = cluster.poolOf(address);
            if (pool != null) {
                tables.add(new AddressUse(connection, address, pool));
                Login previous = latestLogins.put(address, login);
                if (hasPromise && !run.isHealed() && previous != null && !haveOneName(login, previous)) {
                    run.trace().reached(ListingScenario.ADDRESS_REUSED);
                }
            }
        }
    }

    private static boolean haveOneName(Login one, Login other) {
        return one.userName().equalsIgnoreCase(other.userName());
    }
}
