package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a real NAS without the table timer in a full pool, and judges Nexus by the NAS's session table. {@link PppoeNas#sessions} fails
 * if two sessions have had one address at any time.
 */
@Tag("release")
final class WithheldAddressesSystemTest {
    private final NasLab lab = NasLab.withOneNode();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void falseAccountingOnAndLostAccounting_giveNewcomersNoAddressInUse() throws IOException {
        lab.start(dir, PppoeNas.Server.PPPD, false);
        lab.nas().connect("ann", "bob");
        Map<String, String> residents = lab.nas().sessions();
        lab.fillPool();
        lab.nas().dial("newcomer"); // redials until the end of the test

        // An Accounting-On spares a session that has reported in the last few seconds.
        slowly("an Accounting-On ends both leases", () -> {
            lab.falseAccounting().sendAccountingOn();
            return residents.values().stream().map(lab::holdersOf).allMatch(List::isEmpty);
        });
        lab.nas().blockAccounting(true);
        // Two lost reports of each session take longer than the 1.5 accounting intervals for which an Accounting-On
        // withholds.
        slowly("four lost reports", () -> lab.nas().unansweredRequests().size() >= 4);

        assertThat(lab.bng().logIn("stranger")).as("a login at another BNG").isFalse();
        lab.nas().blockAccounting(false);
        slowly(
                "both sessions have their leases again",
                () -> residents.keySet().stream()
                        .allMatch(user -> lab.holdersOf(residents.get(user)).equals(List.of(user))));
        assertThat(lab.nas().sessions()).isEqualTo(residents);
    }

    private static void slowly(String what, Callable<Boolean> condition) {
        await(what)
                .pollInterval(Duration.ofSeconds(2))
                .atMost(Duration.ofMinutes(5))
                .until(condition);
    }
}
