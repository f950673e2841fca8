package io.nexus.statemachine.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The log of one Raft group, with the result of each entry. A file is gzipped text: a line {@code log NAME SEGMENT}
 * starts a log, and each following line is an entry.
 *
 * @param segment 0 for the catalogue
 */
record CommandLog(String name, int segment, List<Entry> entries) {
    /**
     * @param batch the encoded batch, in hex
     * @param clockMillis the state machine's clock after the entry
     * @param digest of all rows after the entry
     * @param outcomes the encoded outcome of each command, in hex
     */
    record Entry(String batch, long clockMillis, String digest, List<String> outcomes) {
        Batch decodedBatch() {
            return BatchCodec.decode(bytes(batch));
        }

        List<Outcome> decodedOutcomes() {
            return outcomes.stream().map(hex -> OutcomeCodec.decode(bytes(hex))).toList();
        }

        private static ByteBuffer bytes(String hex) {
            return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        }
    }

    static List<CommandLog> read(Path file) throws IOException {
        List<CommandLog> logs = new ArrayList<>();
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(new GZIPInputStream(Files.newInputStream(file)), UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                List<String> words = List.of(line.split(" "));
                if (words.get(0).equals("log")) {
                    logs.add(new CommandLog(words.get(1), Integer.parseInt(words.get(2)), new ArrayList<>()));
                } else {
                    Entry entry = new Entry(
                            words.get(0), Long.parseLong(words.get(1)), words.get(2), words.subList(3, words.size()));
                    logs.get(logs.size() - 1).entries().add(entry);
                }
            }
        }
        return logs;
    }

    static void write(Path file, List<CommandLog> logs) throws IOException {
        try (Writer out = new OutputStreamWriter(new GZIPOutputStream(Files.newOutputStream(file)), UTF_8)) {
            for (CommandLog log : logs) {
                out.write("log " + log.name + " " + log.segment + "\n");
                for (Entry entry : log.entries) {
                    out.write(entry.batch + " " + entry.clockMillis + " " + entry.digest + " "
                            + String.join(" ", entry.outcomes) + "\n");
                }
            }
        }
    }

    /** Returns the commands that were not rejected. A command inside a wrapper is not listed by itself. */
    Stream<Command> acceptedCommands() {
        return entries.stream().flatMap(entry -> {
            List<Envelope> envelopes = entry.decodedBatch().commands();
            List<Outcome> outcomes = entry.decodedOutcomes();
            return IntStream.range(0, outcomes.size())
                    .filter(i -> !(Outcome.Replayed.unwrap(outcomes.get(i)) instanceof Outcome.Rejected))
                    .mapToObj(i -> envelopes.get(i).command());
        });
    }

    @Override
    public String toString() {
        return name;
    }
}
