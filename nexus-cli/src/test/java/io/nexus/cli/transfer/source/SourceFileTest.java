package io.nexus.cli.transfer.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    void aByteOrderMarkSelectsTheEncodingAndOverridesTheOption(String name) throws IOException {
        Charset encoding = Charset.forName(name);
        // The second half of this character is the one that marks invalid bytes.
        String text = TEXT + Character.toString(0x1f400);
        byte[] bytes = ("\ufeff" + text).getBytes(encoding);

        assertRead(bytes, text, encoding);
        assertThat(text(SourceFile.of(pipe(bytes), WINDOWS_1252))).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"windows-1251, иван", "windows-1252, Café", "IBM850, Müller", "UTF-16LE, Müller"})
    void anotherEncodingNeedsTheOption(String name, String subscriber) throws IOException {
        Charset encoding = Charset.forName(name);
        String text = ASCII_LINES + subscriber;

        assertRefused(
                ("ip\n" + subscriber).getBytes(encoding),
                "line 2: The text is not valid UTF-8. Save the file as UTF-8, or name its encoding with --encoding."
                        + " For example, Excel's plain CSV needs --encoding windows-1252");
        assertThat(text(SourceFile.of(pipe(text.getBytes(encoding)), encoding))).isEqualTo(text);
    }

    @Test
    void namesTheLineOfInvalidBytesAfterTheHead() {
        assertRefused(
                join((TEXT + ASCII_LINES).getBytes(UTF_8), TEXT.getBytes(WINDOWS_1252)),
                "line 10004: The text is not valid UTF-8.");
    }

    @Test
    void usesTheRequestedEncodingStrictly() {
        byte[] bytes = "ip\nMüller\n".getBytes(Charset.forName("IBM850"));

        assertThatThrownBy(() -> SourceFile.of(pipe(bytes), WINDOWS_1252))
                .hasMessageContaining("line 2: The text is not valid windows-1252");
    }

    @Test
    void aRelatedFileHasTheRequestedEncoding(@TempDir Path directory) throws IOException {
        Path main = Files.writeString(directory.resolve("dhcpd.conf"), "include \"hosts.conf\";\n");
        Path included = Files.writeString(directory.resolve("hosts.conf"), TEXT, WINDOWS_1252);

        try (SourceFile file = SourceFile.open(main, WINDOWS_1252);
                SourceFile related = file.openRelated(included)) {
            assertThat(text(related)).isEqualTo(TEXT);
        }
        try (SourceFile file = SourceFile.open(main)) {
            assertThatThrownBy(() -> file.openRelated(included)).hasMessageStartingWith("hosts.conf, line 2: ");
        }
    }

    @Test
    void readsEveryMemberOfAGzipFile() throws IOException {
        byte[] member = gzip(TEXT.getBytes(UTF_8));

        assertRead(join(member, member), TEXT + TEXT, UTF_8);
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
        assertRefused(noise, "not valid UTF-8");
        assertRefused(ASCII_LINES.getBytes(UTF_16LE), "--encoding UTF-16LE");
        assertRefused(new byte[4_096], "binary data");
    }

    @Test
    void namesADirectoryAndAMissingFile(@TempDir Path directory) {
        assertThatThrownBy(() -> SourceFile.open(directory)).hasMessageContaining("is a directory");
        assertThatThrownBy(() -> SourceFile.open(directory.resolve("a.csv")))
                .hasMessageContaining("a.csv does not exist");
    }
}
