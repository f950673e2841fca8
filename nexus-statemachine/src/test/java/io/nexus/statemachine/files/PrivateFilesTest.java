package io.nexus.statemachine.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
    @Test
    void newPathsArePrivate_andAnExistingDirectoryKeepsItsMode(@TempDir Path shared) throws IOException {
        setMode(shared, "rwxr-xr-x");
        PrivateFiles.createDirectories(shared);
        Path inner = PrivateFiles.createDirectories(shared.resolve("a/b"));

        assertThat(mode(shared)).isEqualTo("rwxr-xr-x");
        assertThat(mode(shared.resolve("a"))).isEqualTo("rwx------");
        assertThat(mode(inner)).isEqualTo("rwx------");
        assertThat(mode(PrivateFiles.write(shared.resolve("file"), new byte[1])))
                .isEqualTo("rw-------");
    }

    @Test
    void anExistingFileBecomesPrivateBeforeItGrows(@TempDir Path dir) throws IOException {
        Path file = setMode(Files.writeString(dir.resolve("log"), "a"), "rw-rw-r--");
        try (OutputStream out = PrivateFiles.newOutputStream(file, StandardOpenOption.APPEND)) {
            assertThat(mode(file)).isEqualTo("rw-------");
            out.write('b');
        }
        assertThat(file).hasContent("ab");
    }

    @Test
    void restrictTree_doesNotFollowLinks(@TempDir Path dir) throws IOException {
        Path outside = setMode(Files.createFile(dir.resolve("outside")), "rw-r--r--");
        Path tree = setMode(Files.createDirectory(dir.resolve("tree")), "rwxr-xr-x");
        Path file = setMode(Files.createFile(tree.resolve("file")), "r--r--r--");
        Files.createSymbolicLink(tree.resolve("link"), outside);

        assertThat(PrivateFiles.restrictTree(tree)).isEmpty();

        assertThat(mode(tree)).isEqualTo("rwx------");
        assertThat(mode(file)).isEqualTo("r--------");
        assertThat(mode(outside)).isEqualTo("rw-r--r--");
    }

    private static Path setMode(Path path, String mode) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
