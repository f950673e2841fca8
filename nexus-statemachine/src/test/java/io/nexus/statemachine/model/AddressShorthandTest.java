package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressShorthandTest {
    @ParameterizedTest
    @CsvSource({
        "100.65.1.0/255.255.255.0, 100.65.1.0/24",
        "100.65.1.128/255.255.255.128, 100.65.1.128/25",
        "100.65.1.7/255.255.255.255, 100.65.1.7",
        "0.0.0.0/0.0.0.0, 0.0.0.0/0",
        "100.65.2.1-20, 100.65.2.1-100.65.2.20",
        "2001:db8::10-ff, 2001:db8::10-2001:db8::ff"
    })
    void netmasksAndShortRangesAreExpanded(String text, String expanded) {
        assertThat(AddressRange.parse(text).get()).hasToString(expanded);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/255.0.255.0, netmask '255.0.255.0' is not contiguous",
        "10.0.0.0/0.0.0.255, not contiguous",
        "10.0.0.0/255.255.0, is not a netmask",
        "10.0.0.5/255.255.255.0, did you mean 10.0.0.0/24?",
        "2001:db8::/255.255.0.0, must be a number from 0 to 128",
        "10.0.0.20-1, ends before it starts",
        "10.0.0.1-256, 256",
        "2001:db8:0:100::-900, is not an IP address"
    })
    void invalidFormsAreRefusedWithTheReason(String text, String reason) {
        assertThat(AddressRange.parse(text).problem()).contains(reason);
    }
}
