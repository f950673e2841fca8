package io.nexus.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;

/** Builds and converts the inputs of the fuzz targets. */
public final class Inputs {
    private Inputs() {}

    public static Stream<byte[]> of(String... seeds) {
        return Stream.of(seeds).map(seed -> seed.getBytes(UTF_8));
    }

    public static String text(byte[] input) {
        return new String(input, UTF_8);
    }

    /** Encodes the input as Base64url, so that mutations reach the binary format inside a token. */
    public static String base64(byte[] input) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(input);
    }

    /** Returns the path of a scratch file, for a parser that reads only files. */
    static Path scratchFile(String suffix) {
        try {
            Path file = Files.createTempFile("nexus-fuzz", suffix);
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
