package io.nexus.cli.transfer.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceFileTest {
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final String TEXT = "subscriber_id,ip\nMüller €,100.64.0.10\n";
    private static final String ASCII_LINES = "user1,100.64.0.10\r\n".repeat(10_000);

    /** Delivers at most three bytes at a time and reports none as available, as a slow pipe does. */
    private static InputStream pipe(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, Math.min(3, length));
            }

            @Override
            public synchronized int available() {
                return 0;
            }
        };
    }

    private static String text(SourceFile file) throws IOException {
        StringWriter text = new StringWriter();
        file.text().transferTo(text);
        return text.toString();
    }

    private static void assertRead(byte[] bytes, String expected, Charset encoding) throws IOException {
        try (SourceFile file = SourceFile.of(pipe(bytes), null)) {
            assertThat(text(file)).isEqualTo(expected).startsWith(file.head());
            assertThat(file.encoding()).isEqualTo(encoding);
        }
    }

    private static void assertRefused(byte[] bytes, String message) {
        assertThatThrownBy(() -> text(SourceFile.of(new ByteArrayInputStream(bytes), null)))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining(message);
    }

    private static byte[] join(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void detectsUnicodeWithAndWithoutAByteOrderMark(String name) throws IOException {
        Charset encoding = Charset.forName(name);
        assertRead(TEXT.getBytes(encoding), TEXT, encoding);
        assertRead(("\ufeff" + TEXT).getBytes(encoding), TEXT, encoding);
    }

    @Test
    void fallsBackToWindows1252EvenAfterTheHead() throws IOException {
        assertRead(TEXT.getBytes(WINDOWS_1252), TEXT, WINDOWS_1252);
        assertRead((ASCII_LINES + TEXT).getBytes(WINDOWS_1252), ASCII_LINES + TEXT, WINDOWS_1252);
        assertRead("ip\nCafé".getBytes(WINDOWS_1252), "ip\nCafé", WINDOWS_1252);
    }

    @Test
    void refusesMixedEncodingsInEitherOrder() {
        assertRefused(
                join((TEXT + ASCII_LINES).getBytes(UTF_8), TEXT.getBytes(WINDOWS_1252)),
                "line 10004: The file mixes encodings: this line is not UTF-8, but line 2 is.");
        assertRefused(
                join((TEXT + ASCII_LINES).getBytes(WINDOWS_1252), TEXT.getBytes(UTF_8)),
                "line 10004: The file mixes encodings: this line has UTF-8, but line 2 is not UTF-8.");
    }

    @Test
    void usesTheRequestedEncodingStrictly() throws IOException {
        Charset dos = Charset.forName("IBM850");
        byte[] bytes = "ip\nMüller\n".getBytes(dos);

        assertRefused(
                bytes, "line 2: The text is neither UTF-8 nor Windows-1252. Name the file's encoding with --encoding");
        assertThat(text(SourceFile.of(pipe(bytes), dos))).isEqualTo("ip\nMüller\n");
        assertThatThrownBy(() -> SourceFile.of(pipe(bytes), UTF_8))
                .hasMessageContaining("line 2: The text is not valid UTF-8");
    }

    @Test
    void readsEveryMemberOfAGzipFile() throws IOException {
        byte[] member = gzip(TEXT.getBytes(WINDOWS_1252));
        assertRead(join(member, member), TEXT + TEXT, WINDOWS_1252);
    }

    @Test
    void refusesGzipThatIsCutOffOrExpandsTooFar() throws IOException {
        byte[] whole = gzip(TEXT.getBytes(UTF_8));
        assertRefused(Arrays.copyOf(whole, whole.length - 12), "damaged or cut off");
        assertRefused(gzip("\n".repeat(5 << 20).getBytes(UTF_8)), "expands to more than 200 times");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\u00d0\u00cf\u0011\u00e0\u00a1\u00b1\u001a\u00e1",
                "PK\u0003\u0004\u0014\0",
                "<?xml version=\"1.0\"?>\n<Workbook>",
                "\r\n<html><table><tr><td>100.64.0.10"
            })
    void asksToSaveAWorkbookAsCsv(String start) {
        assertRefused(start.getBytes(ISO_8859_1), "save it as CSV");
    }

    @Test
    void refusesOtherBinaryData() {
        byte[] noise = new byte[4_096];
        new Random(1).nextBytes(noise);
        assertRefused(noise, "binary data");
        assertRefused(new byte[4_096], "binary data");
    }

    @Test
    void namesADirectoryAndAMissingFile(@TempDir Path directory) {
        assertThatThrownBy(() -> SourceFile.open(directory)).hasMessageContaining("is a directory");
        assertThatThrownBy(() -> SourceFile.open(directory.resolve("a.csv")))
                .hasMessageContaining("a.csv does not exist");
    }
}
