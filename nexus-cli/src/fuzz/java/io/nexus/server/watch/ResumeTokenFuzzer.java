package io.nexus.server.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.fuzz.Inputs;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Resume tokens: an accepted token survives a round trip. */
final class ResumeTokenFuzzer {

    static Stream<byte[]> seeds() {
        WatchToken token =
                new WatchToken(1, 2, List.of(new WatchToken.SegmentPosition(1, 9, 300)), Map.of("sessions", "a.1"));
        return Stream.of(
                Base64.getUrlDecoder().decode(token.encode()), token.encode().getBytes(UTF_8));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        for (String text : List.of(Inputs.text(input), Inputs.base64(input))) {
            WatchToken.decode(text)
                    .ifPresent(token ->
                            assertThat(WatchToken.decode(token.encode())).contains(token));
        }
    }
}
