package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.local.EmbeddedNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleaseCommandTest {
    private static final String START = """
            {"Acct-Status-Type":"Start","NAS-Identifier":"bng-1","User-Name":"jane","Acct-Session-Id":"S1",
             "Framed-IP-Address":"10.0.0.2","Delegated-IPv6-Prefix":"2001:db8:0:100::/56"}""";

    @Test
    void warnsOnStandardErrorAboutEachReleasedLeaseWithASession(@TempDir Path dir) throws Exception {
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("node"))) {
            NodeCommands nexus = NodeCommands.of(node.grpc());
            nexus.ok("pool create homes --cidr 10.0.0.0/24 --ttl 3600");
            nexus.ok("pool create homes6 --cidr 2001:db8::/48 --prefix-length 56 --ttl 3600");
            nexus.ok("pool create lab --cidr 10.1.0.0/24");
            HttpRequest start = HttpRequest.newBuilder(
                            URI.create("http://" + node.http() + "/api/v1/radius/accounting"))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(START))
                    .build();
            HttpClient.newHttpClient().send(start, HttpResponse.BodyHandlers.discarding());
            nexus.ok("allocate jane --pool lab");
            await().untilAsserted(() -> assertThat(nexus.ok("search jane")).contains("10.0.0.2", "2001:db8:0:100::"));

            assertThat(warnings(node, "release jane --pool lab")).isEmpty();
            assertThat(warnings(node, "release jane --all -o json"))
                    .hasLineCount(2)
                    .contains(
                            "warning: 10.0.0.2 had a RADIUS session (S1 at bng-1).",
                            "2001:db8:0:100::/56",
                            "nexus disconnect");
        }
    }

    private static String warnings(EmbeddedNode node, String command) {
        String[] arguments = (command + " --timeout 30 --server " + node.grpc()).split(" ");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = NexusCommand.commandLine(arguments)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        assertThat(code).as("%s", err).isZero();
        assertThat(out.toString()).contains("released").doesNotContain("warning");
        return err.toString();
    }
}
