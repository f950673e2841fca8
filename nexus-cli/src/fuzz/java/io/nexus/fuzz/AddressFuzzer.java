package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Addresses, prefixes and ranges: the canonical text of each accepted value parses to the same value. */
final class AddressFuzzer {

    static Stream<byte[]> seeds() {
        return Inputs.of(
                "100.64.0.1",
                "100.64.0.0/16",
                "2001:db8::1",
                "2001:db8::/32",
                "::ffff:192.0.2.1",
                "1:2:3:4:5:6:7:8",
                "10.0.0.1-10.0.0.9",
                "::1-::ff",
                "::/80",
                "fe80::1%eth0",
                "[::1]:80",
                "010.0.0.1");
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        String text = Inputs.text(input);
        roundTrip(text, AddressText::parseAddress, Prefix::address);
        roundTrip(text, AddressText::parsePrefix, Prefix::toString);
        roundTrip(text, AddressText::parseAddressOrPrefix, Prefix::toString);
        roundTrip(text, AddressRange::parse, AddressRange::toString);
        roundTrip(text, AddressRange::parse, AddressFuzzer::longForm);
    }

    /**
     * A subnet such as {@code ::/80} ends with an IPv4-mapped address, so only its CIDR can be read. The parser has to keep
     * refusing that address, because the meta group applies it to a credential's ranges.
     */
    private static String longForm(AddressRange range) {
        return range.last().address().equals("::ffff:ffff:ffff") ? range.toString() : range.firstToLast();
    }

    private static <T> void roundTrip(String text, Function<String, Parsed<T>> parser, Function<T, String> formatter) {
        Parsed<T> parsed = parser.apply(text);
        if (parsed.isOk()) {
            assertThat(parser.apply(formatter.apply(parsed.get()))).isEqualTo(parsed);
        }
    }
}
