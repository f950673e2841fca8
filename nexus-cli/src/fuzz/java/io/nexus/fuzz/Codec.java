package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.MalformedBytesException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** A decoder with its encoder and the exceptions that it documents for invalid input. */
record Codec<T>(
        Function<byte[], T> decoder, Function<T, byte[]> encoder, List<Class<? extends RuntimeException>> errors) {

    static <T> Codec<T> framed(Function<ByteBuffer, T> decoder, Function<T, byte[]> encoder) {
        return new Codec<>(
                bytes -> decoder.apply(ByteBuffer.wrap(bytes)), encoder, List.of(MalformedBytesException.class));
    }

    /** Checks that the input is either refused with a documented exception, or is a value that survives a round trip. */
    void check(byte[] input) {
        T value;
        try {
            value = decoder.apply(input);
        } catch (RuntimeException e) {
            if (errors.stream().noneMatch(error -> error.isInstance(e))) {
                throw e;
            }
            return;
        }
        // Many values contain arrays and have no usable equals method, so their encodings are compared.
        byte[] encoded = encoder.apply(value);
        assertThat(encoder.apply(decoder.apply(encoded))).isEqualTo(encoded);
    }
}
