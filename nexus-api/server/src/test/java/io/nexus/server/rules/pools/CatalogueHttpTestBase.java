package io.nexus.server.rules.pools;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import org.junit.jupiter.api.AfterEach;

/** Gives each catalogue test an empty server. Tests write JSON bodies with single quotes. */
abstract class CatalogueHttpTestBase {
    final HttpFixture nexus = new HttpFixture();

    @AfterEach
    final void close() {
        nexus.close();
    }

    final Answer send(String method, String path, String body) {
        return nexus.send(method, "/api/v1/" + path, body.replace('\'', '"'));
    }

    final Answer create(String poolId, String fields) {
        return send("POST", "pools", "{'id':'" + poolId + "'," + fields + "}");
    }

    final Answer update(String poolId, String fields) {
        return send("PATCH", "pools/" + poolId, "{" + fields + "}");
    }
}
