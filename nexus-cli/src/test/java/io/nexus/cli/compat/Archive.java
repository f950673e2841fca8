package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Packs a data directory into a zip file, and unpacks it. */
final class Archive {
    /** Files that a node recreates and that describe the machine: native library, RocksDB info logs, Ratis locks. */
    private static final Pattern SKIPPED = Pattern.compile("(.*/)?native(/.*)?|.*/(LOG(\\.old\\..*)?|in_use\\.lock)");

    private Archive() {}

    static void pack(Path directory, Path zip) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip));
                Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted().toList()) {
                String name = directory.relativize(path).toString();
                if (name.isEmpty() || SKIPPED.matcher(name).matches()) {
                    continue;
                }
                if (Files.isDirectory(path)) {
                    out.putNextEntry(new ZipEntry(name + "/"));
                    continue;
                }
                byte[] content = Files.readAllBytes(path);
                if (new String(content, ISO_8859_1).contains(directory.toString())) {
                    throw new IOException(path + " contains a path of this machine");
                }
                out.putNextEntry(new ZipEntry(name));
                out.write(content);
            }
        }
    }

    static void unpack(Path zip, Path directory) throws IOException {
        Files.createDirectories(directory);
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    Files.copy(in, path);
                }
            }
        }
    }
}
