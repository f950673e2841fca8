package io.nexus.cli.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class RadiusServicesTest {
    private static final Path DIRECTORY = Path.of("../conf/kubernetes/radius");
    private static final String IGNORES_READINESS = "/spec/publishNotReadyAddresses";

    @Test
    void onlyTheServicesOfSinglePods_ignoreReadiness() throws IOException {
        assertThat(Manifests.read(DIRECTORY.resolve("pod-services.yaml")))
                .hasSize(3)
                .allMatch(service -> service.at(IGNORES_READINESS).asBoolean());
        assertThat(Manifests.read(DIRECTORY.resolve("service.yaml")))
                .noneMatch(service -> service.at(IGNORES_READINESS).asBoolean());
    }
}
