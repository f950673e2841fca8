package io.nexus.server.service.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordValuesTest {
    @Test
    void comparisonIgnoresNumbersButNotDigitsInTexts() {
        List<String> texts = List.of("", "1", "2", "12", "\"1", "\"2", "\\", "\\\"1", "\\\"2", "é1");
        for (String one : texts) {
            for (String other : texts) {
                for (String last : List.of("1", "2")) {
                    byte[] before = RecordValues.encode(Map.of("a", one, "b", 9L, "c", "1"));
                    byte[] after = RecordValues.encode(Map.of("a", other, "b", 1_000L, "c", last));
                    assertThat(RecordValues.haveSameTexts(before, after))
                            .as("%s, %s, %s", one, other, last)
                            .isEqualTo(one.equals(other) && last.equals("1"));
                }
            }
        }
    }
}
