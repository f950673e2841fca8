package io.nexus.server.radius.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttributeDictionaryTest {
    private static Attribute attribute(int type, String hex) {
        return new Attribute(type, HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @ParameterizedTest
    @CsvSource({
        "NAS-Port, 4294967295, 5, ffffffff",
        "NAS-IP-Address, 192.0.2.1, 4, c0000201",
        "NAS-IPv6-Address, 2001:db8::1, 95, 20010db8000000000000000000000001",
        "Delegated-IPv6-Prefix, 2001:db8:0:100::/56, 123, 0038 20010db8000001000000000000000000",
        "Acct-Status-Type, Interim-Update, 40, 00000003",
        "Class, 0x00ff, 25, 00ff",
        "Tunnel-Type:1, L2TP, 64, 01000003",
        "Tunnel-Client-Endpoint:2, a, 66, 0261",
        "Tunnel-Client-Endpoint, a, 66, 61",
        "ADSL-Agent-Circuit-Id, 0x6100, 26, 00000de9 01046100",
        "MS-Primary-DNS-Server, 192.0.2.53, 26, 00000137 1c06c0000235"
    })
    void value_hasTheFormOfFreeRadius(String name, String value, int type, String hex) {
        assertThat(AttributeDictionary.encode(name, value)).isEqualTo(attribute(type, hex));
        assertThat(AttributeDictionary.decode(List.of(attribute(type, hex))))
                .isEqualTo(Map.of(name.replaceFirst(":.*", ""), List.of(value)));
    }

    @Test
    void decode_keepsEveryOctetOfAString_andAcceptsAShortPrefix() {
        assertThat(AttributeDictionary.decode(List.of(attribute(87, "6100c3a9"), attribute(97, "0020 20010db8"))))
                .isEqualTo(Map.of(
                        "NAS-Port-Id", List.of("a\0\u00c3\u00a9"), "Framed-IPv6-Prefix", List.of("2001:db8::/32")));
    }

    @Test
    void vendorAttribute_mayHaveSeveralParts() {
        List<Attribute> attributes =
                List.of(attribute(26, "00000009 010361 c80378 010362"), attribute(26, "00000009 010361"));

        assertThat(AttributeDictionary.decode(attributes)).isEqualTo(Map.of("Cisco-AVPair", List.of("a", "b", "a")));
        assertThat(AttributeDictionary.without(attributes, (name, value) -> value.equals("a")))
                .containsExactly(attribute(26, "00000009 c80378 010362"));
    }

    @Test
    void invalidAttributes_areIgnoredAndKept() {
        List<Attribute> invalid = List.of(
                attribute(8, "0a0000"),
                attribute(97, "0040 2001"),
                attribute(1, ""),
                attribute(26, "00000009 010361 0109"),
                attribute(26, "00000000 010361"));
        assertThat(AttributeDictionary.decode(invalid)).isEmpty();

        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] value = new byte[random.nextInt(20)];
            random.nextBytes(value);
            List<Attribute> one = List.of(new Attribute(random.nextInt(256), value));
            assertThat(AttributeDictionary.without(one, (name, text) -> false)).isEqualTo(one);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Unheard-Of, 1",
        "Session-Timeout, -1",
        "Filter-Id:1, a",
        "Filter-Id, ''",
        "NAS-IP-Address, ::1",
        "Class, 0x1"
    })
    void encode_refusesWhatDoesNotFit(String name, String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> AttributeDictionary.encode(name, value));
    }

    @Test
    void table_hasEveryAttributeThatTheFreeRadiusPolicyReads() throws IOException {
        Path directory = Path.of("../../conf/freeradius/mods-config/nexus");
        String policy =
                Files.readString(directory.resolve("vendors")) + Files.readString(directory.resolve("requests"));

        assertThat(Pattern.compile("(?:&reply:|\\\\\"(?:reply:)?)([A-Z3][\\w-]+)")
                        .matcher(policy)
                        .results()
                        .map(found -> found.group(1)))
                .hasSizeGreaterThan(60)
                .filteredOn(name -> AttributeDictionary.canonicalName(name) == null)
                .containsExactly("Packet-Authentication-Vector");
    }
}
