package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpellingsTest {
    private static final List<String> ONE_MAC = List.of(
            "02:ab:00:0d:ef:01",
            "02:AB:00:0D:EF:01",
            "2:ab:0:d:ef:1",
            "2:AB:0:D:EF:1",
            "02-ab-00-0d-ef-01",
            "02-AB-00-0D-EF-01",
            "02ab.000d.ef01",
            "02AB.000D.EF01",
            "02ab-000d-ef01",
            "02AB-000D-EF01",
            "02ab00-0def01",
            "02AB00-0DEF01",
            "02ab000def01",
            "02AB000DEF01");

    @Test
    void everyNotationOfAMacParsesAndRefersToEveryOther() {
        for (String given : ONE_MAC) {
            assertThat(Macs.format(Macs.parse(given).get())).isEqualTo("02:ab:00:0d:ef:01");
            assertThat(Ids.spellings(given))
                    .startsWith(Ids.subscriber(given))
                    .doesNotHaveDuplicates()
                    .hasSameElementsAs(ONE_MAC.stream().map(Ids::subscriber).toList());
        }
    }

    @Test
    void twelveDecimalDigitsAreAMacOnlyInAMacField() {
        assertThat(Macs.format(Macs.parse("001122334455").get())).isEqualTo("00:11:22:33:44:55");
        assertThat(Ids.spellings("001122334455")).containsExactly("001122334455");
        assertThat(Ids.spellings("00:11:22:33:44:55"))
                .contains("0011.2233.4455")
                .doesNotContain("001122334455");
    }

    @Test
    void onlyTheRealmIsFoldedToLowerCase() {
        assertThat(Ids.spellings("Line@1@ISP.Example")).containsExactly("Line@1@ISP.Example", "Line@1@isp.example");
        assertThat(Ids.spellings("Line1@isp.example")).containsExactly("Line1@isp.example");
        assertThat(Ids.spellings("Line1")).containsExactly("Line1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"02ab.000d-ef01", "02ab00.0def01", "02ab:000d:ef01", "2:ab:0:d:ef:", "002:ab:0:d:ef:1"})
    void mixedNotationsAreNoMac(String text) {
        assertThat(Macs.parse(text).isOk()).isFalse();
        assertThat(Ids.spellings(text)).containsExactly(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"000300010AfF", "0x000300010aff", "00-03-00-01-0A-FF", "00 03 00 01 0a ff", "0:3:0:1:a:ff"})
    void everyNotationOfADuidParses(String text) {
        assertThat(Duids.format(Duids.parse(text).get())).isEqualTo("00:03:00:01:0a:ff");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0012345#0001@dsl.example", "+1555@isp", "NORTH\\line7", "eth 1/1/3:100", "büro", "😀"})
    void aSubscriberIdMayBeAnyPrintableText(String id) {
        assertThat(Ids.subscriberProblem(id)).isNull();
        assertThat(Ids.spellings(id)).containsExactly(id);
    }

    @Test
    void aSubscriberIdIsLimitedInBytesAndHasNoControlCharacters() {
        assertThat(Ids.subscriberProblem("😀".repeat(64))).isNull();
        assertThat(Ids.subscriberProblem("ü€".repeat(52))).isEqualTo("has 260 bytes, but the limit is 256");
        assertThat(Ids.subscriberProblem("😀\n")).endsWith("U+000A at position 2");
        assertThat(Ids.subscriberProblem("a\u0085")).endsWith("U+0085 at position 2");
        assertThat(Ids.subscriberProblem("a\ud83d")).endsWith("U+D83D at position 2");
    }
}
