package io.nexus.server.service.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.cluster.error.ProblemException;
import io.nexus.fuzz.Inputs;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Page tokens: an accepted token survives a round trip. */
final class PageTokenFuzzer {
    private static final int FINGERPRINT = 0xa1;

    static Stream<byte[]> seeds() {
        return Inputs.of(new PageToken(3, 70_000).encode(FINGERPRINT));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        PageToken token;
        try {
            token = PageToken.parse(Inputs.text(input), FINGERPRINT);
        } catch (ProblemException refused) {
            return;
        }
        assertThat(PageToken.parse(token.encode(FINGERPRINT), FINGERPRINT)).isEqualTo(token);
    }
}
