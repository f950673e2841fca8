package io.nexus.cli.bench.rivals.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class HttpReplyTest {
    @Test
    void responseIsCompleteOnlyWithItsWholeBody() throws ProtocolException {
        byte[] bytes = "HTTP/1.1 201 Created\r\ncontent-length: 2\r\n\r\n{}".getBytes(StandardCharsets.US_ASCII);
        for (int length = 0; length < bytes.length; length++) {
            assertThat(HttpReply.parse(bytes, length)).isNull();
        }
        assertThat(HttpReply.parse(bytes, bytes.length)).isEqualTo(new HttpReply(201, "{}"));
    }

    @Test
    void responseOfUnknownLengthIsRejected() {
        byte[] bytes = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        assertThatThrownBy(() -> HttpReply.parse(bytes, bytes.length)).isInstanceOf(ProtocolException.class);
    }
}
