package io.nexus.cli.transfer.listing;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cluster.common.TextInput;
import java.io.IOException;
import java.io.InputStream;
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
    /** Stands for bytes that are not UTF-8. */
    static final char UNDECODABLE = 0xfffd;

    private static final Pattern CONTROL = Pattern.compile("\\e\\[[0-?]*+[ -/]*+[@-~]|[\\x00\\x08\\xa0]");
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");

    /** A pager's prompt begins a line. Anywhere else, the same text is a value, such as a host name. */
    private static final Pattern PAGER = Pattern.compile(
            "(?i)\\s*+(?:<?-{2,4} ?\\(?more(?: \\d++%)?\\)? ?-{2,4}>?|Press any key to continue \\(Q to quit\\)|Press Q to quit[^\\r\\n.]{0,120}\\.|-- \\[Q quit[^]\\r\\n]{0,80}])");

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

    /**
     * Unlike an import, a listing is not refused for bytes that are not UTF-8. Subscribers choose their host names, so one of them could
     * otherwise stop all tables of a BNG. The addresses are ASCII, and remain readable.
     */
    private static String decode(InputStream in) throws IOException {
        byte[] bytes = SourceFile.decompressed(in).readNBytes(SessionListing.BYTES_MAX + 1);
        if (bytes.length > SessionListing.BYTES_MAX) {
            throw new InvalidFileException("The session table exceeds 32 MiB. Select fewer columns.");
        }
        return TextInput.decode(bytes, UNDECODABLE);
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
