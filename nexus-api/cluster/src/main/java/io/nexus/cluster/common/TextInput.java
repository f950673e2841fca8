package io.nexus.cluster.common;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BOMInputStream;

/**
 * The text of a user's file, without its byte order mark. Nexus never guesses an encoding, because a wrong guess would
 * silently change the names of subscribers.
 */
public record TextInput(Reader reader, Charset encoding) {
    /**
     * Decodes a stream.
     *
     * @param unmarked the encoding of a stream that has no byte order mark
     * @param replacement stands for bytes that are invalid in the encoding. Unlike the JDK's exception, it shows the caller their line.
     */
    public static TextInput open(InputStream bytes, Charset unmarked, char replacement) throws IOException {
        BOMInputStream in = BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
                .get();
        Charset encoding = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : unmarked;
        CharsetDecoder decoder = encoding.newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(replacement));
        return new TextInput(new InputStreamReader(in, decoder), encoding);
    }

    /** Decodes a whole file as {@link #open} does. Without a byte order mark, the file is UTF-8. */
    public static String decode(byte[] bytes, char replacement) throws IOException {
        return IOUtils.toString(open(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8, replacement)
                .reader());
    }
}
