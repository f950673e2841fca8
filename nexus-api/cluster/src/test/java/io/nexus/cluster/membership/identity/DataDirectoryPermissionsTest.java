package io.nexus.cluster.membership.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryPermissionsTest {
    private Path top;
    private Path root;

    @BeforeEach
    void createDataOfAnEarlierRelease(@TempDir Path dir) throws IOException {
        top = dir;
        root = dir.resolve("data");
        for (String file : List.of("node.json", "store/1.sst", "store.corrupt-1/2.sst", "audit/audit.log")) {
            createReadable(root.resolve(file));
        }
    }

    @Test
    void aDirectoryWithOnlyTheNodesEntries_becomesPrivateThroughout() throws IOException {
        createReadable(top.resolve("disk/log"));
        Files.createSymbolicLink(root.resolve("raft"), top.resolve("disk"));

        assertThat(readableAfterRestriction()).isEmpty();
    }

    @Test
    void aDirectoryWithOtherUses_keepsItsModeAndThoseOfOtherEntries() throws IOException {
        createReadable(root.resolve("store.txt"));
        createReadable(top.resolve("logs/syslog"));
        Files.createSymbolicLink(root.resolve("events"), top.resolve("logs"));

        assertThat(readableAfterRestriction())
                .containsExactlyInAnyOrder("data", "data/store.txt", "logs", "logs/syslog");
    }

    @Test
    void aDirectoryLikeTmp_keepsItsMode() throws IOException {
        Files.setAttribute(root, "unix:mode", Integer.parseInt("1777", 8));

        assertThat(readableAfterRestriction()).containsExactly("data");
    }

    private void createReadable(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
        for (Path parent = file.getParent(); !parent.equals(top); parent = parent.getParent()) {
            Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private List<String> readableAfterRestriction() throws IOException {
        DataDirectoryPermissions.restrict(new DataDirectory(root));
        try (Stream<Path> paths = Files.walk(top)) {
            List<String> readable = new ArrayList<>();
            for (Path path : paths.skip(1).toList()) {
                if (!Files.isSymbolicLink(path)
                        && !PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                                .endsWith("------")) {
                    readable.add(top.relativize(path).toString());
                }
            }
            return readable;
        }
    }
}
