package io.nexus.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.cli.NexusCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import picocli.AutoComplete;
import picocli.CommandLine;

/** Writes {@code man/man1} and {@code completion} into a directory. The build runs it for the packages. */
public final class ManualWriter {
    /** The position of the XFL field in a gzip header, and its value for maximum compression (RFC 1952). */
    private static final int EXTRA_FLAGS_OFFSET = 8;

    private static final byte MAXIMUM_COMPRESSION = 2;

    private ManualWriter() {}

    public static void main(String[] args) throws IOException {
        Path root = Path.of(args[0]);
        CommandLine nexus = NexusCommand.commandLine();
        writePages(nexus, Files.createDirectories(root.resolve("man/man1")));
        // The shell sources this script, so it needs no interpreter line.
        String completion = AutoComplete.bash(nexus.getCommandName(), nexus).replaceFirst("^#!.*\n", "");
        Files.writeString(Files.createDirectories(root.resolve("completion")).resolve("nexus.bash"), completion);
    }

    private static void writePages(CommandLine command, Path directory) throws IOException {
        Files.write(directory.resolve(ManPage.name(command) + ".1.gz"), gzip(ManPage.render(command)));
        for (CommandLine subcommand : ManPage.subcommands(command)) {
            writePages(subcommand, directory);
        }
    }

    /** Compresses like {@code gzip -9n}, as Debian's policy asks. */
    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(buffer) {
            {
                def.setLevel(Deflater.BEST_COMPRESSION);
            }
        }) {
            out.write(text.getBytes(UTF_8));
        }
        byte[] bytes = buffer.toByteArray();
        bytes[EXTRA_FLAGS_OFFSET] = MAXIMUM_COMPRESSION;
        return bytes;
    }
}
