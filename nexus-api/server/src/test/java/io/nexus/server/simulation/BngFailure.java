package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lets the BNG with most of the lines die without a word, and its routers dial another BNG. It checks that they are back within
 * a minute with their own addresses. The first two may get other addresses, because they look like second devices.
 *
 * <p>A lost or late packet may leave Nexus with too little evidence, so this check applies only to runs without other faults.
 * The other checkers judge every run.
 */
final class BngFailure implements Observer {
    static final int REDIAL_MILLIS_MAX = 15_000;

    private static final int DEADLINE_MILLIS = 60_000;
    private static final int EARLY_ROUTERS_MAX = 2;

    /** What a test requires of its runs, so that the check is known to have judged something. */
    enum Reached {
        FAILOVER_CHECKED
    }

    private final Run run;
    private final Topology topology;

    /** The routers that lost their connection, until they have its addresses again. */
    private final Map<AccessLine, Connection> lost = new LinkedHashMap<>();

    private int readdressed;

    BngFailure(Run run, Topology topology) {
        this.run = run;
        this.topology = topology;
    }

    /** Call this before the lines dial. */
    void plan() {
        RandomStream random = run.scheduleRandom();
        Bng failing = topology.bngs.get(0);
        topology.lines.forEach(line -> line.beginAt(failing));
        // A line that has hung up may leave a lease for which no router departs, so the check could not count the
        // leases.
        topology.lines.forEach(line -> line.setStaysOnline(hasNoOtherFault()));
        int downMillis = random.between(90_000, 600_000);
        run.loop().after(random.between(125_000, 300_000), () -> fail(failing, topology.bngs.get(1), downMillis));
    }

    private void fail(Bng failing, Bng other, int downMillis) {
        failing.fail(downMillis);
        topology.lines.forEach(line -> line.setStaysOnline(false));
        List<AccessLine> lines = topology.linesAt(failing);
        for (AccessLine line : lines) {
            Connection connection = line.connection();
            boolean isRecognizable = connection != null && isRecognizable(connection, other);
            if (line.failOverTo(other) && isRecognizable) {
                lost.put(line, connection);
            }
        }
        if (hasNoOtherFault() && lost.size() >= 3 && 4 * lost.size() > 3 * lines.size()) {
            run.loop().after(DEADLINE_MILLIS, this::check);
        }
    }

    /** True if the line has its own user name and a dynamic address, and only its MAC address shows it at the other BNG. */
    private boolean isRecognizable(Connection connection, Bng other) {
        AccessLine line = connection.line();
        VisibleLine visible = connection.login().visible();
        return line.isUndisturbed()
                && line.staticAddress() == null
                && !line.user().equals(AccessLine.SHARED_USER)
                && !visible.mac().isEmpty()
                && other.profile.vendor().showsMac(run.isp().releasedConfiguration())
                && (visible.circuit().isEmpty() || !other.profile.circuitId());
    }

    private boolean hasNoOtherFault() {
        Faults faults = run.faults();
        return run.model().hazards().equals(Set.of(Hazard.BNG_FAILURE))
                && faults.delay() + faults.loss() + faults.duplication() + faults.commandFailure() == 0;
    }

    @Override
    public void accepted(Connection connection) {
        Connection earlier = lost.get(connection.line());
        if (earlier != null
                && (connection
                                .addresses()
                                .values()
                                .containsAll(earlier.addresses().values())
                        || ++readdressed <= EARLY_ROUTERS_MAX)) {
            lost.remove(connection.line());
        }
    }

    private void check() {
        run.trace().reached(Reached.FAILOVER_CHECKED);
        for (Connection earlier : List.copyOf(lost.values())) {
            run.finding(Kind.LOCKED_OUT, earlier.line(), null)
                    .report(earlier.line() + " lacks " + earlier.addresses().values()
                            + " a minute after its BNG failed");
        }
    }
}
