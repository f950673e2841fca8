package io.nexus.server.radius.http;

import static org.awaitility.Awaitility.await;

import io.nexus.server.local.HttpFixture;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Gives each RADIUS test a server with the IPv4 pool {@code v4} and the prefix delegation pool {@code pd}. */
public abstract class RadiusHttpTestBase {
    public static final String ID = "Acct-Session-Id";

    public final HttpFixture http = new HttpFixture();

    @BeforeEach
    final void createPools() {
        http.pool("v4", "10.0.0.0/29", "\"ttl\":3600");
        http.pool("pd", "2001:db8::/55", "\"prefix\":56", "\"ttl\":3600");
    }

    @AfterEach
    final void close() {
        http.close();
    }

    public final RadiusLine line(String user, int number) {
        return new RadiusLine(http, user, number);
    }

    /** Starts a session at the first BNG in a pool of its own, whose reports show that the BNG's accounting works. */
    final RadiusLine witness(int ttlSeconds) {
        http.pool("witness", "10.9.0.0/29", "\"ttl\":" + ttlSeconds);
        return line("witness", 999).query("pool_id=witness").up();
    }

    /** Lets intervals pass, at the end of each of which the lines report. */
    public final void pass(int intervals, int seconds, RadiusLine... reporting) {
        for (int i = 0; i < intervals; i++) {
            http.cluster.passSeconds(seconds);
            Stream.of(reporting).forEach(line -> line.report("Interim-Update"));
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(http.cluster.router::isIdle); // a report does not wait for the relay of its heartbeat
        }
        http.cluster.passSeconds(0);
    }
}
