package io.nexus.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.output.Colors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code scripts/quickstart --check} does not reach: the sample faults, and the BNG's checks when they fail. */
final class DemoIntegrationTest {
    private final Ledger ledger = new Ledger();
    private EmbeddedNode node;
    private NexusClient client;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        node = new EmbeddedNode(dir);
        client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(20));
        PoolSpec.Builder pool = PoolSpec.newBuilder()
                .setId(DemoBng.POOL)
                .setCidr("100.65.0.0/24")
                .setDefaultTtlSeconds(5);
        client.createPool(CreatePoolRequest.newBuilder().setSpec(pool).build()).join();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void sampleFaults_raiseTheAlertThatTheHealthCheckExpects() throws InterruptedException {
        new DemoIsp(node.http(), true).create();
        StringWriter text = new StringWriter();

        new HealthCheck(List.of(node.grpc()), ledger, new StepPrinter(new PrintWriter(text), new Colors(false)))
                .run(true);

        assertThat(text.toString()).contains("Two sessions use 198.51.100.");
        assertThat(ledger.violations()).isEmpty();
    }

    @Test
    void bng_afterReleasingItsLeases_keepsNoAddress() throws InterruptedException {
        try (DemoBng bng = new DemoBng(List.of(node.grpc()), ledger)) {
            bng.connectAll(List.of("ann", "bob"));
            assertThat(bng.uploadTable().getAgreed()).isEqualTo(2);
            assertThat(bng.releaseAll()).isEqualTo(2);
        }

        assertThat(client.listBngs(ListBngsRequest.getDefaultInstance()).join().getBngsList())
                .allMatch(bng -> bng.getLeases() == 0 && bng.getKept() == 0);
        assertThat(ledger.violations()).isEmpty();
    }

    @Test
    void bng_whoseLeasesTheClusterHasEnded_recordsAViolation() throws InterruptedException {
        try (DemoBng bng = new DemoBng(List.of(node.grpc()), ledger)) {
            bng.connectAll(List.of("ann", "bob"));
            bng.uploadTable();
            client.bulk()
                    .releaseGateway(ReleaseGatewayRequest.newBuilder()
                            .setGatewayId(DemoBng.ID)
                            .build())
                    .join();

            bng.uploadTable();
        }

        assertThat(ledger.violations()).isNotEmpty();
    }
}
