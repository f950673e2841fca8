package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.CALLER;
import static io.nexus.cli.system.RadiusLine.NAS_ADDRESS;
import static io.nexus.cli.system.RadiusLine.NAS_NAME;
import static io.nexus.cli.system.RadiusLine.POOLS;
import static io.nexus.cli.system.RadiusLine.PORT_ID;
import static io.nexus.cli.system.RadiusLine.SESSION;
import static io.nexus.cli.system.RadiusLine.USER;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.RadiusLab.Pool;
import io.nexus.cli.system.lab.Operator;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;

/**
 * Opens sessions on a node of a release, then upgrades the node and finalizes. FreeRADIUS keeps that release's
 * configuration throughout, also for the inherited cases.
 */
abstract class RadiusUpgradeCases extends RadiusSessionCases {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Map<String, String> SETTINGS = Map.of("NEXUS_SEGMENTS", "2");

    @Parameter
    Release release;

    private LocalCluster current;
    private RadiusLab lab;

    // Each test has its own sessions from before the upgrade.
    private OldSession dualStack;
    private OldSession silent;
    private OldSession reporting;
    private final List<OldSession> openedBeforeFinalizing = new ArrayList<>();
    private OldSession garbled;
    private OldSession shared;
    private OldSession redialling;
    private OldSession withService;
    private OldSession restarting;

    private record OldSession(Pool pool, RadiusLine line) {}

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void openSessionsAndUpgrade(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        RadiusServer.requireInstalled();
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        int basePort = FreePorts.base();
        LocalCluster released = new LocalCluster(1, dir, basePort, release.launcher(), SETTINGS);
        current = new LocalCluster(1, dir, basePort, launcher, SETTINGS);
        released.start();
        lab = new RadiusLab(current, dir.resolve("radius"), release.extractFreeRadiusConfiguration(dir), "", Map.of());
        released.awaitReady(READY, text -> {});

        dualStack = open(line -> line.with(POOLS, line.get(POOLS) + "," + lab.prefixPool(48)));
        silent = open(line -> line);
        reporting = open(line -> line);
        // The first release stored this BNG and port garbled, and no MAC.
        garbled = open(
                line -> line.with(NAS_NAME, "Zürich-1").with(PORT_ID, "Süd 1/2").with(CALLER, "02ABCDEF0999"));
        shared = open(line -> line);
        redialling = open(line -> line);
        withService = open(line -> line);
        restarting = open(line -> line);

        assertThat(released.stop()).isTrue();
        current.start();
        current.awaitReady(READY, text -> {});
        openedBeforeFinalizing.clear();
        if (release.isServedBeforeFinalizing()) {
            reporting.line.interim();
            openedBeforeFinalizing.add(open(line -> line));
        }

        Operator operator = new Operator(
                List.of(launcher.toString()),
                Map.of("NEXUS_SERVER", current.servers().get(0)));
        assertThat(operator.succeed("upgrade", "finalize")).contains("now at feature level " + FeatureLevel.HIGHEST);
    }

    private OldSession open(UnaryOperator<RadiusLine> change) {
        Pool pool = lab.pool();
        return new OldSession(pool, change.apply(pool.line(pool.user("old"))).up());
    }

    @AfterParameterizedClassInvocation
    void stop() {
        if (current != null) {
            current.nodes().forEach(NodeProcess::kill);
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Override
    RadiusLab lab() {
        return lab;
    }

    @Test
    void oldSessions_keepTheirAddresses_untilTheirStop() {
        Stream.of(dualStack, reporting, garbled).forEach(old -> old.line.interim());

        List<OldSession> sessions = new ArrayList<>(List.of(dualStack, silent, reporting, garbled));
        sessions.addAll(openedBeforeFinalizing);
        for (OldSession old : sessions) {
            old.pool.assertUsedOnlyBy(old.line);
            old.line.stop();
            assertThat(lab.leasesOf(old.line.get(USER))).as("%s", old.line).isEmpty();
            old.pool.assertUsedOnlyBy();
        }
    }

    @Test
    void secondLine_leavesTheAddressOfAnOldSessionAlone() {
        RadiusLine otherBng = shared.pool.line(shared.line.get(USER), 2).up();
        RadiusLine sameBng = shared.pool.line(shared.line.get(USER), 1).up();

        shared.pool.assertUsedOnlyBy(shared.line, otherBng, sameBng);
        otherBng.stop();
        sameBng.stop();
        shared.pool.assertUsedOnlyBy(shared.line);
    }

    @Test
    void redialOfAnOldSession_keepsTheAddress_despiteItsLateStop() {
        RadiusLine next = redialling.line.redial().up();

        redialling.line.stop();

        assertThat(next.address()).isEqualTo(redialling.line.address());
        redialling.pool.assertUsedOnlyBy(next);
    }

    @Test
    void stopOfAServiceOfAnOldSession_keepsTheAddress() {
        RadiusLine parent = withService.line;

        parent.with(SESSION, "F1")
                .with("Acct-Multi-Session-Id", parent.get(SESSION))
                .start()
                .stop();

        withService.pool.assertUsedOnlyBy(parent);
        parent.stop();
        withService.pool.assertUsedOnlyBy();
    }

    /** The first release stored only the BNG's name, which another BNG may have too. A report adds the address. */
    @Test
    void restartOfABng_freesOldSessionsThatHaveReported() {
        restartUntilFreed(restarting.line.interim(), NAS_NAME, NAS_ADDRESS);

        restarting.pool.assertWithheldUntilReleased(restarting.line);
    }

    @Override
    boolean sendsVendorMacAtLogin() {
        return release.featureLevel() > 0;
    }
}
