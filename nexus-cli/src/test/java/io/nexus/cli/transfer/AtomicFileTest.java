package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class AtomicFileTest {
    @Test
    void theFileIsPrivate_evenIfItsPredecessorsWereNot(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("all.jsonl");
        for (String name : new String[] {"all.jsonl", "all.jsonl.part"}) {
            Files.setPosixFilePermissions(
                    Files.writeString(dir.resolve(name), "old"), PosixFilePermissions.fromString("rw-r--r--"));
        }

        AtomicFile.write(file, out -> out.print("ann"));

        assertThat(file).hasContent("ann");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aFifoReceivesTheContent_andKeepsItsMode(@TempDir Path dir) throws Exception {
        Path fifo = dir.resolve("fifo");
        assertThat(new ProcessBuilder("mkfifo", "-m", "640", fifo.toString())
                        .start()
                        .waitFor())
                .isZero();
        Process reader = new ProcessBuilder("cat", fifo.toString()).start();
        try {
            AtomicFile.write(fifo, out -> out.print("ann"));

            assertThat(Files.getPosixFilePermissions(fifo)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
            assertThat(reader.getInputStream()).hasContent("ann");
        } finally {
            reader.destroy();
        }
    }

    @Test
    void aFileDescriptorIsAppendedTo_evenIfItLeadsToARegularFile(@TempDir Path dir) throws IOException {
        Path log = Files.writeString(dir.resolve("log"), "earlier ");
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-r-----"));
        Process holder = new ProcessBuilder("cat")
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        try {
            AtomicFile.write(Path.of("/proc/" + holder.pid() + "/fd/1"), out -> out.print("ann"));
        } finally {
            holder.destroy();
        }

        assertThat(log).hasContent("earlier ann");
        assertThat(Files.getPosixFilePermissions(log)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }
}
