package io.nexus.api.transport.http;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Gives each RADIUS test a server with the IPv4 pool {@code v4} and the prefix delegation pool {@code pd}. */
abstract class RadiusHttpTestBase {
    static final String ID = "Acct-Session-Id";

    final HttpFixture http = new HttpFixture();

    @BeforeEach
    final void createPools() {
        http.pool("v4", "10.0.0.0/29", "\"ttl\":3600");
        http.pool("pd", "2001:db8::/55", "\"prefix\":56", "\"ttl\":3600");
    }

    @AfterEach
    final void close() {
        http.close();
    }

    final RadiusLine line(String user, int number) {
        return new RadiusLine(http, user, number);
    }
}
