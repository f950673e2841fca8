package io.nexus.cli.transfer.listing;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.SourceFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines of a listing, without what a terminal has added to them.
 *
 * @param lastPage the index of the line at which the last prompt of a pager stood, or -1
 */
record ListingText(List<String> lines, int lastPage) {
    private static final Pattern CONTROL = Pattern.compile("\\e\\[[0-?]*+[ -/]*+[@-~]|[\\x00\\x08\\xa0]");
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");

    /** A pager's prompt begins a line. Anywhere else, the same text is a value, such as a host name. */
    private static final Pattern PAGER = Pattern.compile(
            "(?i)\\s*+(?:<?-{2,4} ?\\(?more(?: \\d++%)?\\)? ?-{2,4}>?|Press any key to continue \\(Q to quit\\)|Press Q to quit[^\\r\\n.]{0,120}\\.|-- \\[Q quit[^]\\r\\n]{0,80}])");

    /** Reads a listing in any encoding that an import detects. */
    static ListingText read(InputStream bytes) throws IOException {
        String text = decode(bytes);
        if (!isPlain(text)) {
            text = CONTROL.matcher(LineReader.withoutColours(text)).replaceAll(" ");
            text = INVISIBLE.matcher(text).replaceAll("");
        }
        List<String> lines = new ArrayList<>();
        int lastPage = -1;
        for (String printed : text.split(text.contains("\n") ? "\n" : "\r", -1)) {
            String line = printed;
            Matcher pager = mayBePager(line) ? PAGER.matcher(line) : null;
            if (pager != null && pager.lookingAt()) {
                lastPage = lines.size();
                line = line.substring(pager.end());
            }
            lines.add(line.indexOf('\r') < 0 ? line : withoutReturns(line));
        }
        return new ListingText(lines, lastPage);
    }

    private static String decode(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(SessionListing.BYTES_MAX + 1);
        StringBuilder text = new StringBuilder(bytes.length);
        try (SourceFile file = SourceFile.of(new ByteArrayInputStream(bytes), null)) {
            char[] buffer = new char[8_192];
            for (int count = 0;
                    count >= 0 && text.length() <= SessionListing.BYTES_MAX;
                    count = file.text().read(buffer)) {
                text.append(buffer, 0, count);
            }
        } catch (InvalidFileException e) { // an import refuses XML, and takes a pager's backspaces for binary data
            text = new StringBuilder(new String(bytes, StandardCharsets.UTF_8));
        }
        if (Math.max(bytes.length, text.length()) > SessionListing.BYTES_MAX) {
            throw new InvalidFileException("The listing exceeds 32 MiB. Select fewer columns.");
        }
        return text.toString();
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > '~' || c < '\t' || c == '\033') {
                return false;
            }
        }
        return true;
    }

    private static boolean mayBePager(String line) {
        return line.contains("--") || line.contains("Press ");
    }

    /** A pager erases its prompt with blanks, and returns to the start of the line. */
    private static String withoutReturns(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\r') {
            end--;
        }
        int start = line.lastIndexOf('\r', end - 1) + 1;
        return line.substring(line.substring(0, start).isBlank() ? start : 0, end)
                .replace('\r', ' ');
    }
}
