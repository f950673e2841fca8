package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProtoFilesTest {
    /** protoc-gen-go rejects a file without the option. */
    @Test
    void everyPublicFile_namesTheSameGoPackage() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../src/main/protobuf/nexus/v1"))) {
            assertThat(files.toList())
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(Files.readAllLines(file)).contains("option go_package = \"nexus/v1;nexusv1\";"));
        }
    }
}
