package io.nexus.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CommandLimits;
import io.nexus.statemachine.compat.CommandSample;
import io.nexus.statemachine.compat.CommandSamples;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies every command that a leader would accept from another node; no engine may throw. The first byte of the
 * input selects the state, and the rest is the command.
 */
final class EngineFuzzer {
    private static final List<CommandSample> SAMPLES = CommandSamples.collect(1);

    static Stream<byte[]> seeds() {
        return IntStream.range(0, SAMPLES.size())
                .mapToObj(index -> new ByteWriter()
                        .u8(index)
                        .raw(CommandCodec.encode(SAMPLES.get(index).command()))
                        .toByteArray());
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        if (input.length == 0) {
            return;
        }
        Command command;
        try {
            command = CommandCodec.decode(ByteBuffer.wrap(input, 1, input.length - 1));
        } catch (MalformedBytesException refused) {
            return;
        }
        if (CommandLimits.fieldOutOfRange(command) == null) {
            SAMPLES.get(Byte.toUnsignedInt(input[0]) % SAMPLES.size()).applyInstead(command);
        }
    }
}
