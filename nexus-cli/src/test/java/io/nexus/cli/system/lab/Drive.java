package io.nexus.cli.system.lab;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The simulated hardware below a node's file system, from one power-on to the next. The program {@code labdisk.c} serves
 * an image as a file for a loop device, and injects the faults. Not thread-safe.
 */
public final class Drive {
    private static final int SECTORS_PER_PAGE = 8;
    /** A sync waits for the flushes that are queued before its own, and a journal commit needs two. */
    private static final String SLOW_FLUSH_MILLIS = "100 175";

    /** A row of {@code filefrag -e}, such as {@code 0: 0.. 2047: 270336.. 272383: 2048:}. The groups are the second range. */
    private static final Pattern EXTENT = Pattern.compile("\\d+\\.\\. *\\d+: *(\\d+)\\.\\. *(\\d+):");

    private final Path file;
    private final Process program;
    private final Writer commands;
    private final BufferedReader answers;

    /** Serves {@code image} as {@code file}, which also gives the mount its name. */
    Drive(Path labdisk, Path image, Path file) throws IOException {
        this.file = Files.write(file, new byte[0]);
        this.program = new ProcessBuilder(
                        labdisk.toString(),
                        image.toString(),
                        file.toString(),
                        file.getFileName().toString())
                .redirectErrorStream(true)
                .start();
        this.commands = program.outputWriter(StandardCharsets.US_ASCII);
        this.answers = program.inputReader(StandardCharsets.US_ASCII);
        expect("ready");
    }

    /** Makes the next sync hang until {@link #heal}, and with it every later access that the page cache cannot serve. */
    public void stall() {
        run("stall");
    }

    /** Delays every sync until {@link #heal}. */
    public void slowDown(Random random) {
        run("slow " + random.nextInt(Integer.MAX_VALUE) + " " + SLOW_FLUSH_MILLIS);
    }

    /** Fails writes and syncs with EIO until {@link #heal}. */
    public void fail() {
        run("fail");
    }

    /** Fails the next sync with EIO. */
    public void failOnce() {
        run("fail-once");
    }

    public void heal() {
        run("heal");
    }

    /** Cuts the power and loses all unsynced sectors. Accesses then hang until {@link #disconnect}. */
    void cut() {
        run("cut");
    }

    /** Makes a torn cut wait for a write to the sectors that the files with matching names occupy now. */
    void watch(Path directory, String nameGlob) {
        Matcher extents = EXTENT.matcher(Shell.run(
                "find",
                directory.toString(),
                "-ignore_readdir_race",
                "-name",
                nameGlob,
                "-exec",
                "filefrag",
                "-e",
                "-b512",
                "{}",
                ";"));
        while (extents.find()) {
            run("watch " + extents.group(1) + " " + extents.group(2));
        }
    }

    /**
     * Arranges a power cut during the next write that spans two {@linkplain #watch watched} sectors or pages. The cut keeps
     * one of the two, and a random subset of the other unsynced ones. Without such a write, it comes after six seconds.
     */
    void beginTornCut(Random random, boolean wholePages) {
        send("tear " + random.nextInt(Integer.MAX_VALUE) + " " + (wholePages ? SECTORS_PER_PAGE : 1));
    }

    /** Waits until the power has failed. Accesses then hang until {@link #disconnect}. */
    void awaitTornCut() {
        expect("ok");
    }

    /** Fails all pending and later accesses. The image keeps its content. */
    void disconnect() {
        try {
            commands.close();
        } catch (IOException e) {
            program.destroyForcibly();
        }
        program.onExit().join();
    }

    /** The file that the loop device uses. It stays mounted until its user unmounts it. */
    Path file() {
        return file;
    }

    private void run(String command) {
        send(command);
        expect("ok");
    }

    private void send(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void expect(String answer) {
        try {
            String line = answers.readLine();
            if (!answer.equals(line)) {
                throw new IllegalStateException("The drive " + file + " answered: " + line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
