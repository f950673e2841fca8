package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports running sessions and static addresses into a pool without a lease time, and checks the RADIUS packets that follow. */
class SessionImportTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final AtomicInteger POOLS = new AtomicInteger();
    private static final String RADACCT =
            "radacctid,username,nasipaddress,acctstarttime,acctstoptime,framedipaddress\n1,USER,BNG,,,ADDRESS\n";
    private static final String USERS = "USER Cleartext-Password := \"made-up\"\n\tFramed-IP-Address = ADDRESS\n";

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NodeCommands nexus;

    private final int number = POOLS.incrementAndGet();
    private final String pool = "p" + number;
    private final String bng = "192.0.2." + number;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        nexus = NodeCommands.of(node.grpc());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void createPool() {
        nexus.ok("pool create " + pool + " --cidr " + address(0) + "/24");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                RADACCT,
                "pool_name,framedipaddress,nasipaddress,callingstationid,expiry_time,username,pool_key\nmain,ADDRESS,BNG,,,USER,7\n",
                " 0 R name=USER service=pppoe caller-id=02:00:00:00:00:01 address=ADDRESS uptime=1h\n",
                " username | ip\n----------+----\n USER | ADDRESS\n"
            })
    void stop_releasesAnImportedSession(String format) throws IOException {
        load(ExitCode.OK, file(format, "ann", 20));
        assertThat(allocations()).contains(address(20));

        report("Stop", "ann", 20);

        assertThat(allocations()).doesNotContain(address(20));
    }

    @Test
    void stop_releasesEachSessionOfOneName() throws IOException {
        Path sessions = file(RADACCT + "2,USER,BNG,,," + address(21) + "\n", "ann", 20);
        load(ExitCode.OK, sessions);
        assertThat(load(ExitCode.OK, sessions)).contains("2 unchanged");

        post(
                "accounting",
                "ann",
                Map.of("Acct-Session-Id", "second", "Acct-Status-Type", "Stop", "Framed-IP-Address", address(21)));
        assertThat(allocations()).contains(address(20)).doesNotContain(address(21));
        report("Stop", "ann", 20);
        assertThat(allocations()).doesNotContain(address(20));
    }

    @Test
    void laterFile_replacesASession() throws IOException {
        load(ExitCode.OK, file(RADACCT, "ann", 20));
        load(ExitCode.OK, file(RADACCT, "bob", 20), "--replace");

        assertThat(login("ann", 20)).contains("ADDRESS_TAKEN");
        assertThat(allocations()).contains("bob").doesNotContain("ann");
    }

    @ParameterizedTest
    @CsvSource({
        "ann,10,true",
        "ann,10,false",
        "ann,20,true",
        "ann,20,false",
        "Ann@isp.example,10,true",
        "Ann@isp.example,10,false"
    })
    void staticAddressAndSession_importInEitherOrder(String login, int host, boolean isSessionFirst)
            throws IOException {
        Path session = file(RADACCT, login, host);
        Path users = file(USERS, "ann", 10);
        List<Path> files = isSessionFirst ? List.of(session, users) : List.of(users, session);
        files.forEach(file -> load(ExitCode.OK, file));
        assertThat(files).allSatisfy(file -> assertThat(load(ExitCode.OK, file)).contains("1 unchanged"));
        assertThat(login("bob", host)).contains("ADDRESS_");

        report("Stop", login, host);

        assertThat(allocations()).doesNotContain(address(20));
        assertThat(login(login, 10)).contains("reply:Class");
    }

    @Test
    void loginWithoutAnAddress_findsAFixedOneThatWasImportedAfterItsSession() throws IOException {
        load(ExitCode.OK, file(RADACCT, "ann", 20));
        load(ExitCode.OK, file("/ppp secret\nadd name=USER remote-address=ADDRESS\n", "ann", 10));
        report("Stop", "ann", 20);

        assertThat(post("access?pool_id=" + pool, "ann", Map.of())).contains(address(10));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reservationAndSession_importInEitherOrder(boolean isSessionFirst) throws IOException {
        Path session = file(RADACCT, "Ann", 10);
        if (isSessionFirst) {
            load(ExitCode.OK, session);
        }
        load(ExitCode.OK, file(USERS, "ann", 10), "--reservations");
        load(ExitCode.OK, session);
        report("Stop", "Ann", 10);

        assertThat(login("bob", 10)).contains("reply:Class");
    }

    @Test
    void importedStaticAddress_followsBilling() throws IOException {
        load(ExitCode.OK, file(USERS, "ann", 10));

        assertThat(login("bob", 10)).contains("reply:Class");
    }

    @Test
    void refusedPool_leavesNoOtherPoolOfTheFile() throws IOException {
        nexus.ok("group create zone " + pool);

        load(ExitCode.REFUSED, file("id,cidr\nearly,10.200.0.0/24\nzone,10.201.0.0/24\n", "", 0));

        assertThat(nexus.ok("pool list")).doesNotContain("early");
    }

    private String address(int host) {
        return "10." + number + ".0." + host;
    }

    private Path file(String format, String user, int host) throws IOException {
        return Files.writeString(
                Files.createTempFile(dir, "import", ""),
                format.replace("USER", pool + user).replace("BNG", bng).replace("ADDRESS", address(host)));
    }

    private static String load(ExitCode expected, Path file, String... options) {
        return nexus.run(
                expected, "import --apply " + String.join(" ", options), file, "--receipts", dir.resolve("receipts"));
    }

    private String allocations() {
        return nexus.ok("export -f csv --pool " + pool);
    }

    private String login(String user, int host) {
        return post(
                "access?pool_id=" + pool,
                user,
                Map.of("Acct-Session-Id", "new-" + user, "reply:Framed-IP-Address", address(host)));
    }

    private void report(String status, String user, int host) {
        assertThat(post(
                        "accounting",
                        user,
                        Map.of(
                                "Acct-Session-Id",
                                "old",
                                "Acct-Status-Type",
                                status,
                                "Framed-IP-Address",
                                address(host))))
                .isEmpty();
    }

    private String post(String route, String user, Map<String, String> attributes) {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("User-Name", pool + user)
                .put("NAS-IP-Address", bng);
        attributes.forEach(body::put);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/radius/" + route))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
