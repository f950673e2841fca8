package io.nexus.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.compat.CommandSamples;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Batches, commands and outcomes: whatever a node decodes, it can encode again. */
final class LogEntryFuzzer {
    private static final List<Codec<?>> CODECS = List.of(
            Codec.framed(BatchCodec::decode, BatchCodec::encode),
            Codec.framed(CommandCodec::decode, CommandCodec::encode),
            Codec.framed(OutcomeCodec::decode, OutcomeCodec::encode));

    static Stream<byte[]> seeds() {
        return CommandSamples.collect(1).stream()
                .flatMap(sample -> Stream.of(
                        CommandCodec.encode(sample.command()),
                        BatchCodec.encode(new Batch(1, List.of(sample.envelope()))),
                        OutcomeCodec.encode(sample.applyInstead(sample.command()))));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        CODECS.forEach(codec -> codec.check(input));
    }
}
