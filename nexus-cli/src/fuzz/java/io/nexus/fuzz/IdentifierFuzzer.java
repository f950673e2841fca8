package io.nexus.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** MAC addresses, DUIDs and ids: accepted values survive a round trip and stay within their limits. */
final class IdentifierFuzzer {

    static Stream<byte[]> seeds() {
        return Inputs.of(
                "aa:bb:cc:dd:ee:ff",
                "A:B:C:D:E:F",
                "aabb.ccdd.eeff",
                "aabbcc-ddeeff",
                "001122334455",
                "0x00030001aabbccddeeff",
                "00 03 00 01",
                "jane@Example.NET",
                "pool/a-1");
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        String text = Inputs.text(input);
        Parsed<byte[]> mac = Macs.parse(text);
        if (mac.isOk()) {
            assertThat(Macs.parse(Macs.format(mac.get())).get()).hasSize(6).isEqualTo(mac.get());
        }
        Parsed<byte[]> duid = Duids.parse(text);
        if (duid.isOk()) {
            assertThat(Duids.parse(Duids.format(duid.get())).get())
                    .hasSizeBetween(1, Duids.OCTETS_MAX)
                    .isEqualTo(duid.get());
        }
        if (Ids.subscriberProblem(text) == null) {
            String stored = Ids.subscriber(text);
            assertThat(stored.getBytes(UTF_8)).hasSizeBetween(1, Ids.SUBSCRIBER_MAX);
            assertThat(stored.chars()).noneMatch(Character::isISOControl);
            assertThat(Ids.subscriber(stored)).isEqualTo(stored);
            assertThat(Ids.spellings(text)).startsWith(stored).doesNotHaveDuplicates();
        }
        assertThat(Ids.poolProblem(text) == null).isEqualTo(text.matches("[-\\w.:@/]{1,256}"));
        assertThat(Ids.requestProblem(text) == null).isEqualTo(text.matches("[-\\w.:@/]{1,64}"));
    }
}
