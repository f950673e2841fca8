package io.nexus.cli.bench.rivals.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The expected packets were computed from the RFCs' formulas with Python's hashlib. */
final class RadiusMessageTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] SECRET = "secret".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] REQUEST = HEX.parseHex("0107003d000102030405060708090a0b0c0d0e0f0105616e6e02122679c9"
            + "449092d367ca5efb706cd4e7075012bf7a9e1bb252b78678c464a0b8548ccc");
    private static final byte[] ACCEPT =
            HEX.parseHex("02070020d4c248ef3831343dae2241bb5e042c0708060a000001190361190362");

    @Test
    void accessRequestHidesThePasswordAndIsSigned() {
        assertThat(RadiusMessage.request(RadiusMessage.ACCESS_REQUEST, 256 + 7)
                        .add(RadiusMessage.USER_NAME, "ann")
                        .encodeAccessRequest(
                                new byte[] {'p', 'w'}, HEX.parseHex("000102030405060708090a0b0c0d0e0f"), SECRET))
                .isEqualTo(REQUEST);
    }

    @Test
    void accountingRequestIsSigned() {
        assertThat(RadiusMessage.request(RadiusMessage.ACCOUNTING_REQUEST, 7)
                        .add(RadiusMessage.ACCT_STATUS_TYPE, 1)
                        .encodeAccountingRequest(SECRET))
                .isEqualTo(HEX.parseHex("0407001a1c458a7e40939865c5cbb5319b708657280600000001"));
    }

    @Test
    void responseYieldsRepeatedAttributes() throws ProtocolException {
        RadiusMessage accept = RadiusMessage.parseResponse(ACCEPT, ACCEPT.length, REQUEST, SECRET);
        assertThat(accept.code()).isEqualTo(RadiusMessage.ACCESS_ACCEPT);
        assertThat(accept.values(RadiusMessage.FRAMED_IP_ADDRESS)).containsExactly(new byte[] {10, 0, 0, 1});
        assertThat(accept.values(RadiusMessage.CLASS)).containsExactly(new byte[] {'a'}, new byte[] {'b'});
    }

    @Test
    void damagedOrTruncatedResponseIsRejected() {
        for (int i = 0; i < ACCEPT.length; i++) {
            int index = i;
            byte[] damaged = ACCEPT.clone();
            damaged[index] ^= 3;
            assertThatThrownBy(() -> RadiusMessage.parseResponse(damaged, damaged.length, REQUEST, SECRET))
                    .isInstanceOf(ProtocolException.class);
            assertThatThrownBy(() -> RadiusMessage.parseResponse(ACCEPT, index, REQUEST, SECRET))
                    .isInstanceOf(ProtocolException.class);
        }
    }
}
