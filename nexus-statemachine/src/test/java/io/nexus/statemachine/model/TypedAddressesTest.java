package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.10 - 10.0.0.200, 10.0.0.10-10.0.0.200",
        "10.0.0.10 -10.0.0.200, 10.0.0.10-10.0.0.200",
        "10.0.0.10\u201310.0.0.200, 10.0.0.10-10.0.0.200",
        "10.0.0.10\u00a0\u2014\u00a010.0.0.200, 10.0.0.10-10.0.0.200",
        "range 10.0.0.10 10.0.0.200, 10.0.0.10-10.0.0.200",
        "'\tRange dynamic-bootp  10.0.0.10\t10.0.0.200;\r\n', 10.0.0.10-10.0.0.200",
        "range 10.0.0.10;, 10.0.0.10-10.0.0.10",
        "' 10.0.0.2-254 ', 10.0.0.2-10.0.0.254",
        "range6 2001:DB8::A 2001:DB8::FF;, 2001:db8::a-2001:db8::ff"
    })
    void rangesAreReadAsOtherServersSpellThem(String text, String expected) {
        assertThat(TypedAddresses.range(text).get().firstToLast()).isEqualTo(expected);
        assertThat(PoolRange.isRange(text)).isTrue();
        assertThat(PoolRange.parse(text, 0).get().firstToLast()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0 netmask 255.255.255.0, 10.0.0.0/24",
        "subnet 10.0.0.0 NETMASK 255.255.254.0 {, 10.0.0.0/23",
        "10.0.0.0/255.255.255.0, 10.0.0.0/24",
        "' 10.0.0.0 / 24\u00a0', 10.0.0.0/24",
        "subnet6 2001:DB8::/48, 2001:db8::/48",
        "range6 2001:db8::/112;, 2001:db8::/112"
    })
    void subnetsAreReadAsOtherServersSpellThem(String text, String expected) {
        assertThat(TypedAddresses.subnet(text).get()).hasToString(expected);
        assertThat(TypedAddresses.range(text).get()).hasToString(expected);
        assertThat(PoolRange.isRange(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.0 255.255.255.0",
                "10.0.0.1 10.0.0.9",
                "10.0.0.1 0",
                "range 10.0.0.1 20",
                "range 10.0.0.1 10.0.0.5 10.0.0.9",
                "range 10.0.0.9 10.0.0.1",
                "range6 2001:db8::/64 temporary",
                "prefix6 2001:db8:0:100:: 2001:db8:0:900:: /56",
                "10.0.0.5 netmask 255.255.255.0",
                " "
            })
    void ambiguousTextAndTextWithFurtherMeaningAreRefused(String text) {
        assertThat(TypedAddresses.range(text).isOk()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.10 - 10.0.0.200", " 10.0.0.0/24", "10.0.0.0 netmask 255.255.255.0"})
    void applyLogicStillAcceptsOnlyThePlainNotation(String text) {
        assertThat(Grants.Range.parse(text).isOk()).isFalse();
    }
}
