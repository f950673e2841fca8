package io.nexus.cli.command.credential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.statemachine.model.Credential;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code nexus key}, {@code backup} and {@code restore} against nodes that require authentication. */
final class KeyCommandIntegrationTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;

    private record Output(String out, String err) {}

    @BeforeAll
    static void start() throws IOException {
        node = EmbeddedNode.securedCluster(dir.resolve("source"), 1).get(0);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void key_worksUntilItExpiresOrIsRevoked() throws IOException {
        Output created = run(ExitCode.OK, "key create bng-1 --role bng --expires 90d");
        String key = created.out.strip();
        assertThat(key).matches("nxk_[0-9a-f]{64}");
        assertThat(created.err).doesNotContain("warning");
        runWith(node, key, ExitCode.OK, "pool list");
        assertThat(runWith(node, key, ExitCode.DENIED, "key list").err).contains("PERMISSION_DENIED");
        assertThat(run(ExitCode.OK, "key list -o json").out)
                .contains(Credential.fingerprint(ApiKeys.hash(key)))
                .doesNotContain(ApiKeys.hash(key));
        assertThat(run(ExitCode.OK, "list /nexus/ -o json").out).doesNotContain("bng-1");

        assertThat(run(ExitCode.OK, "status").out).doesNotContain("bng-1");
        run(ExitCode.OK, "key expire bng-1");
        assertThat(run(ExitCode.OK, "status").out).contains("The bng credential 'bng-1' expired at");

        run(ExitCode.OK, "key expire bng-1 --at 2020-01-01");
        assertThat(runWith(node, key, ExitCode.DENIED, "pool list").err).contains("expired");
        run(ExitCode.OK, "key expire bng-1 --never");
        runWith(node, key, ExitCode.OK, "pool list");
        run(ExitCode.OK, "key revoke bng-1");
        JsonNode again = new ObjectMapper().readTree(run(ExitCode.OK, "key create bng-1 --role bng -o json").out);
        runWith(node, again.path("key").asText(), ExitCode.OK, "pool list");
        assertThat(runWith(node, key, ExitCode.DENIED, "pool list").err).contains("revoked");
    }

    @Test
    void mistakes_areRejectedOrWarnedAbout() {
        assertThat(run(ExitCode.USAGE, "key create x --role admin --pool p").err)
                .contains("provisioner");
        assertThat(run(ExitCode.USAGE, "key create x --role root").err).contains("monitor, reader");
        assertThat(run(ExitCode.USAGE, "key create x --role bng --pool ,").err).contains("must not be empty");
        assertThat(run(ExitCode.USAGE, "key create x --role bng --expires 90").err)
                .contains("90d");
        assertThat(run(ExitCode.USAGE, "key create x --role bng --rate-limit -1").err)
                .contains("rate_limit");
        assertThat(run(ExitCode.USAGE, "key create x --role bng --network 10.0.0.1/8").err)
                .contains("host bits");
        assertThat(run(ExitCode.USAGE, "key create x --role bng --signing --certificate").err)
                .contains("only one");
        assertThat(run(ExitCode.NOT_FOUND, "key revoke x").err).contains("does not exist");
        Output open = run(ExitCode.OK, "key create open --role monitor --network ::/0 --pool p --isp i");
        assertThat(open.out).isEmpty();
        assertThat(open.err).contains("every host", "pool group p does not exist", "ISP i does not exist");
    }

    @Test
    void grants_areStoredListedAndEnforced() throws IOException {
        String create = "key create green --role provisioner ";
        assertThat(run(ExitCode.USAGE, create + "--range 100.67.0.0/16").err).contains("need --pool");
        assertThat(run(ExitCode.USAGE, create + "--pool green --range 100.67.0.1/16").err)
                .contains("host bits");
        assertThat(run(ExitCode.USAGE, create + "--pool green --range =100.67.0.0/16").err)
                .contains("address space");
        assertThat(run(ExitCode.USAGE, create + "--isp green --allow-attribute a=b").err)
                .contains("attribute name");
        assertThat(run(ExitCode.USAGE, "key create x --role bng --pool green --allow-single-replica").err)
                .contains("Only a provisioner");

        String key = run(
                        ExitCode.OK,
                        create
                                + "--pool green --range 100.67.0.0/16,vrf=2001:DB8::/32 --allow-attribute Filter-Id --allow-single-replica")
                .out
                .strip();

        assertThat(run(ExitCode.OK, "key list").out)
                .contains("range=100.67.0.0/16,vrf=2001:db8::/32 allow-attribute=Filter-Id allow-single-replica");
        assertThat(runWith(node, key, ExitCode.DENIED, "pool create green --cidr 100.65.0.0/24").err)
                .contains("--range");
        runWith(node, key, ExitCode.OK, "pool create green --cidr 100.67.0.0/24 --replicas 1");
        run(ExitCode.OK, "pool delete green");
    }

    @Test
    void boundKey_needsTheRoleBng_andIsListedWithItsGateway() throws IOException {
        assertThat(run(ExitCode.USAGE, "key create edge --role admin --bng bng-1").err)
                .contains("role bng");
        String key =
                run(ExitCode.OK, "key create edge --role bng --bng bng-1").out.strip();

        assertThat(run(ExitCode.OK, "key list").out).contains("gateway=bng-1");
        runWith(node, key, ExitCode.DENIED, "key create other --role bng");
        assertThat(runWith(node, key, ExitCode.DENIED, "release ann --pool any").err)
                .contains("bng-1");
    }

    @Test
    void generate_printsAKeyWithItsHash() throws IOException {
        JsonNode generated =
                new ObjectMapper().readTree(execute(ExitCode.OK, List.of("key", "generate", "-o", "json")).out);
        assertThat(generated.path("hash").asText())
                .isEqualTo(ApiKeys.hash(generated.path("key").asText()));
    }

    @Test
    void restore_bringsCredentialsBack_butRevivesNone() throws IOException {
        String kept = run(ExitCode.OK, "key create kept --role reader").out.strip();
        String revoked =
                run(ExitCode.OK, "key create rotated --role reader").out.strip();
        run(ExitCode.OK, "key revoke rotated");
        String successor =
                run(ExitCode.OK, "key create rotated --role reader").out.strip();
        createLargeCredentials();
        Path backup = dir.resolve("backup");
        run(ExitCode.OK, "backup " + backup);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup.resolve("segment-0.rows.gz"))))
                .isEqualTo("rw-------");
        List<String> stored = storedNames(node);
        assertThat(stored).hasSizeGreaterThan(100).contains("large-0", "large-100");

        try (EmbeddedNode target =
                EmbeddedNode.securedCluster(dir.resolve("target"), 1).get(0)) {
            String admin = target.security().adminKey();
            assertThat(runWith(target, admin, ExitCode.OK, "restore " + backup).out)
                    .contains("Restored " + stored.size() + " credentials", "revoked after the backup");
            assertThat(storedNames(target)).containsExactlyInAnyOrderElementsOf(stored);
            runWith(target, kept, ExitCode.OK, "pool list");
            runWith(target, successor, ExitCode.OK, "pool list");
            assertThat(runWith(target, revoked, ExitCode.DENIED, "pool list").err)
                    .contains("revoked");

            runWith(target, admin, ExitCode.OK, "key revoke kept");
            assertThat(runWith(target, admin, ExitCode.REFUSED, "restore " + backup + " --again").out)
                    .contains("Skipped 1 item", "'kept' is revoked in this cluster");
            runWith(target, kept, ExitCode.DENIED, "pool list");

            String revokeConfigured = "key revoke "
                    + Credential.configuredAdmin(ApiKeys.hash(admin)).name();
            assertThat(runWith(target, admin, ExitCode.REFUSED, revokeConfigured).err)
                    .contains("--force");
            runWith(target, admin, ExitCode.OK, revokeConfigured + " --force");
            assertThat(runWith(target, admin, ExitCode.DENIED, "key list").err).contains("revoked");
        }
    }

    /** Creates more credentials than one page lists, with more bytes than one restore request carries. */
    private static void createLargeCredentials() {
        List<String> pools =
                IntStream.range(0, 4).mapToObj(i -> i + "p".repeat(250)).toList();
        ClientSettings settings = ClientSettings.of(List.of(node.grpc()), Duration.ofSeconds(30));
        try (NexusClient client =
                new NexusClient(settings.withSecurity(node.security().clientSecurity()))) {
            for (int i = 0; i <= 100; i++) {
                CreateCredentialRequest request = CreateCredentialRequest.newBuilder()
                        .setName("large-" + i)
                        .setKind("api_key")
                        .setRole("reader")
                        .setKeyHash(ApiKeys.hash(ApiKeys.generate()))
                        .addAllPools(pools)
                        .build();
                client.ask(CredentialServiceGrpc.getCreateCredentialMethod(), request)
                        .join();
            }
        }
    }

    private static List<String> storedNames(EmbeddedNode on) throws IOException {
        String json = runWith(on, on.security().adminKey(), ExitCode.OK, "key list -o json").out;
        return new ObjectMapper()
                .readTree(json).findValuesAsText("name").stream()
                        .filter(name -> !name.startsWith(Credential.CONFIGURED_PREFIX))
                        .toList();
    }

    private static Output run(ExitCode expected, String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of(
                "--timeout", "30", "--profile", node.security().profileFile().toString()));
        return execute(expected, arguments);
    }

    private static Output runWith(EmbeddedNode on, String key, ExitCode expected, String command) throws IOException {
        Path keyFile = Files.writeString(Files.createTempFile(dir, "key", ""), key);
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of(
                "--timeout", "30", "--profile", on.security().profileFile().toString()));
        arguments.addAll(List.of("--api-key-file", keyFile.toString()));
        return execute(expected, arguments);
    }

    private static Output execute(ExitCode expected, List<String> arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = NexusCommand.commandLine(arguments.toArray(String[]::new))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.toArray(String[]::new));
        assertThat(code).as("%s: %s %s", arguments, out, err).isEqualTo(expected.code());
        return new Output(out.toString(), err.toString());
    }
}
