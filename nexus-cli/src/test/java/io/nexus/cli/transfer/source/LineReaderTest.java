package io.nexus.cli.transfer.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LineReaderTest {
    private static List<String> lines(String text) throws IOException {
        LineReader reader = new LineReader(new StringReader(text), "");
        List<String> lines = new ArrayList<>();
        for (String line = reader.next(); line != null; line = reader.next()) {
            lines.add(reader.position().line() + "=" + line);
        }
        return lines;
    }

    @Test
    void acceptsEveryLineBreak() throws IOException {
        assertThat(lines("a\nb\r\nc\r\r\n\nd")).containsExactly("1=a", "2=b", "3=c", "4=", "5=", "6=d");
        assertThat(lines("a\r\n")).containsExactly("1=a");
        assertThat(lines("")).isEmpty();
    }

    @Test
    void joinsALineBreakThatSpansTwoBuffers() throws IOException {
        String first = "x".repeat((1 << 14) - 1);
        assertThat(lines(first + "\r\nb")).containsExactly("1=" + first, "2=b");
    }

    @Test
    void refusesALineAboveTheLimitWithItsFileAndNumber() throws IOException {
        String longest = "x".repeat(SourceLimits.ROW_CHARS_MAX);
        LineReader reader = new LineReader(new StringReader(longest + "\n" + longest + "x\n"), "leases.1");

        assertThat(reader.next()).hasSize(SourceLimits.ROW_CHARS_MAX);
        assertThatThrownBy(reader::next)
                .isInstanceOf(InvalidFileException.class)
                .hasMessageStartingWith("leases.1, line 2: The line is longer than 1048576 characters.");
    }
}
