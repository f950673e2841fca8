package io.nexus.cli.transfer.listing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.KnownPool;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Subscribers choose some of the bytes in a session table, so no byte may cause its refusal. */
class ListingEncodingTest {
    private static final KnownPool POOL = KnownPool.of(
            PoolSpec.newBuilder().setId("v4").setCidr("100.64.0.0/24").build());

    /** Has the subscriber zoë in UTF-8, and a second one whose name is in the given encoding. */
    private static SessionListing table(byte[] name, String address) throws IOException {
        String text = """
                 ifname | username | calling-sid       | ip          | type  | state
                --------+----------+-------------------+-------------+-------+--------
                 ppp0   | %-8s | 02:00:00:00:00:01 | 100.64.0.2  | pppoe | active
                 ppp1   | %-8s | 02:00:00:00:00:02 | %-11s | pppoe | active
                """.formatted(octets("zoë".getBytes(UTF_8)), octets(name), address);
        return read(text.getBytes(ISO_8859_1));
    }

    private static String octets(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    private static SessionListing read(byte[] bytes) throws IOException {
        return new SessionListing(new ByteArrayInputStream(bytes));
    }

    @ParameterizedTest
    @CsvSource({"windows-1251, пётр", "ISO-8859-1, Müller", "GBK, 张三"})
    void aNameThatIsNotUtf8_isKept_soThatItsRowCannotPassForTheHolders(String encoding, String name)
            throws IOException {
        byte[] bytes = name.getBytes(Charset.forName(encoding));

        SessionListing listing = table(bytes, "100.64.0.33");

        listing.requireTable();
        assertThat(listing.doubts(0)).isEmpty();
        assertThat(listing.unitsOf(POOL).values()).containsExactly(List.of("zoë"), List.of(new String(bytes, UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({"windows-1251, пётр", "ISO-8859-1, Müller"})
    void aRowWithSuchANameAndNoAddress_protectsTheAddressOfThatUser(String encoding, String name) throws IOException {
        byte[] bytes = name.getBytes(Charset.forName(encoding));
        Map<String, String> missing = Map.of("100.64.0.33", octets(bytes), "100.64.0.34", "bob");

        SessionListing listing = table(bytes, "");

        assertThat(listing.doubts(0)).isEmpty();
        assertThat(listing.damagedRows()
                        .interpret(new TreeMap<>(missing), ip -> true)
                        .unshown())
                .containsExactly("100.64.0.33");
    }

    @Test
    void anErrorMessageThatIsNotUtf8_stillCastsDoubtOnTheTable() throws IOException {
        String text = "ifname | username | ip\nppp0   | ann      | 100.64.0.2\nВремя ожидания истекло\n";

        assertThat(read(text.getBytes(Charset.forName("windows-1251"))).doubts(0))
                .singleElement()
                .asString()
                .startsWith("Line 3 of the text is no part of a session table");
    }

    @Test
    void utf16_needsAByteOrderMark_andIsNoEmptyTableWithoutOne() throws IOException {
        String text = "ifname | username | ip\nppp0   | ann      | 100.64.0.2\n";

        assertThat(read(text.getBytes(UTF_16)).unitsOf(POOL)).hasSize(1);
        assertThatThrownBy(() -> read(text.getBytes(UTF_16LE)).requireTable()).hasMessageContaining("no session table");
    }
}
