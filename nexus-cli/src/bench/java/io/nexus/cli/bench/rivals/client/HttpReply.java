package io.nexus.cli.bench.rivals.client;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 response with a {@code Content-Length} or without a body, which is how a node sends short responses. */
public record HttpReply(int status, String body) {
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3})");
    private static final Pattern LENGTH = Pattern.compile("\r\n(?i:content-length): *(\\d{1,9})");
    private static final String HEADER_END = "\r\n\r\n";

    /** Returns null if the response is incomplete. */
    public static @Nullable HttpReply parse(byte[] bytes, int length) throws ProtocolException {
        String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
        int headerEnd = text.indexOf(HEADER_END);
        if (headerEnd < 0) {
            return null;
        }
        Matcher statusLine = STATUS.matcher(text);
        if (!statusLine.lookingAt()) {
            throw new ProtocolException("The response has no status line.");
        }
        int status = Integer.parseInt(statusLine.group(1));
        String body = text.substring(headerEnd + HEADER_END.length());
        Matcher contentLength = LENGTH.matcher(text).region(0, headerEnd);
        if (contentLength.find()) {
            return body.length() < Integer.parseInt(contentLength.group(1)) ? null : new HttpReply(status, body);
        }
        if (status == 204) {
            return new HttpReply(status, "");
        }
        throw new ProtocolException("The response has no Content-Length.");
    }
}
