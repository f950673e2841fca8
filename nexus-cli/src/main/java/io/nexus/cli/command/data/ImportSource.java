package io.nexus.cli.command.data;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.source.RepeatableSource;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The input of {@code nexus import}: a file, a named pipe or standard input. */
final class ImportSource implements Closeable {
    private final String file;
    private final ImportReadOptions options;
    private final @Nullable RepeatableSource stream;

    /**
     * Prepares to read the input.
     *
     * @param file a path, or {@code -} for standard input
     * @param mayRepeat whether {@link #readInto} may be called more than once
     */
    ImportSource(String file, ImportReadOptions options, boolean mayRepeat) throws IOException {
        this.file = file;
        this.options = options;
        if (mayRepeat && file.equals("-")) {
            stream = new RepeatableSource(System.in);
        } else if (mayRepeat && isPipe(Path.of(file))) {
            stream = new RepeatableSource(Files.newInputStream(Path.of(file)));
        } else {
            stream = null;
        }
    }

    private static boolean isPipe(Path path) {
        return Files.isReadable(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
    }

    /** Reads the input from its start, and returns the name of its encoding. */
    String readInto(ImportFile input) throws IOException {
        try (SourceFile source = open()) {
            input.read(source, options.format);
            return source.encoding().name();
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "The file " + file + " does not exist.");
        }
    }

    private SourceFile open() throws IOException {
        if (stream != null) {
            return stream.open(options.encoding);
        }
        return file.equals("-")
                ? SourceFile.of(System.in, options.encoding)
                : SourceFile.open(Path.of(file), options.encoding);
    }

    @Override
    public void close() throws IOException {
        if (stream != null) {
            stream.close();
        }
    }
}
