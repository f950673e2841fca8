package io.nexus.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A program that uses the client gets none of the server's libraries. */
class LibrariesTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern DEPENDENCY = Pattern.compile(
            "<dependency><groupId>([^<]+)</groupId><artifactId>([^<]+)</artifactId>(.*?)(?=<dependency>|</dependencies>)",
            Pattern.DOTALL);

    private record Dependency(String group, String artifact, String rest) {

        boolean isForTests() {
            return rest.contains("<scope>test");
        }
    }

    @Test
    void usersOfTheClient_getGrpcAndProtobufOnly() throws IOException {
        assertThat(of("nexus-api"))
                .filteredOn(library -> !library.isForTests())
                .isNotEmpty()
                .extracting(Dependency::group)
                .containsOnly("io.grpc", "com.google.protobuf", "com.google.api.grpc");
    }

    private static List<Dependency> of(String module) throws IOException {
        String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
        return DEPENDENCY
                .matcher(pom)
                .results()
                .map(found -> new Dependency(found.group(1), found.group(2), found.group(3)))
                .toList();
    }
}
