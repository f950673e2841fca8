package io.nexus.cluster.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReportedAddressTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            203.0.113.7:51234        | 203.0.113.7
            203.0.113[.]7            | 203.0.113.7
            203(.)0 [dot] 113{.}7:80 | 203.0.113.7
            ' [203.0.113.7] '        | 203.0.113.7
            203.0.113.7 port 22      | 203.0.113.7
            [::ffff:203.0.113.7]:443 | 203.0.113.7
            [2001:db8::1]:443        | 2001:db8::1
            2001[:]db8[:][:]1        | 2001:db8::1
            2001:db8::1#53           | 2001:db8::1
            """)
    void removesPortsAndBrackets(String text, String address) {
        assertThat(ReportedAddress.normalize(text)).isEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2001:db8::1:443", "2001:db8::/56", "203.0.113.7/32", "203.0.113.7:http", "jane", " "})
    void leavesOtherTextsAlone(String text) {
        assertThat(ReportedAddress.normalize(text)).isEqualTo(text);
    }
}
