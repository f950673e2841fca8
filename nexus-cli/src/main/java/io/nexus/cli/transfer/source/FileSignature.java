package io.nexus.cli.transfer.source;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Tells from the beginning of a file how its text is encoded, or that it is not text. */
final class FileSignature {
    private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
    private static final Charset UTF_32BE = Charset.forName("UTF-32BE");
    private static final String SAVE_AS_CSV = " Open it in a spreadsheet and save it as CSV.";

    /** The beginning of SpreadsheetML, a flat OpenDocument file or an HTML table, which tools often name .xls. */
    private static final Pattern MARKUP = Pattern.compile(
            "\\s*+(<(\\?xml|\\?mso|!doctype|!--|html|head|meta|body|style|div|table|workbook)|MIME-Version:)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern FIREWALL_XML = Pattern.compile("\\s*+(?:<\\?xml[^>]*+>\\s*+)?<(pfsense|opnsense)>");

    /** A lease's end, hardware address or IAID, address, host name and client identifier, after an optional DUID line. */
    private static final Pattern DNSMASQ_LEASE = Pattern.compile(
            "(?:duid [\\p{XDigit}:]++\\R)?\\d++ "
                    + "(?:[\\p{XDigit}-]++:[\\p{XDigit}:]++ [\\d.]{7,15}|T?\\d++ \\p{XDigit}*+:[\\p{XDigit}:]++) \\S++ [\\p{XDigit}:*]++(?:\\R|$)");

    private FileSignature() {}

    static boolean isGzip(byte[] start) {
        return startsWith(start, "\u001f\u008b");
    }

    /** Refuses known binary formats with their remedy, and any other bytes that are not text. */
    static void checkBytes(byte[] start) {
        if (startsWith(start, "\u00d0\u00cf\u0011\u00e0")) {
            throw new InvalidFileException("The file is an Excel workbook." + SAVE_AS_CSV);
        }
        if (startsWith(start, "PK\u0003\u0004")) {
            throw new InvalidFileException("The file is a workbook (.xlsx or .ods) or another ZIP archive."
                    + " Open a workbook in a spreadsheet and save it as CSV. Unpack an archive.");
        }
        if (startsWith(start, "PGDMP")) {
            throw new InvalidFileException(
                    "The file is a PostgreSQL archive. Convert it to SQL with `pg_restore -f FILE.sql`.");
        }
        if (startsWith(start, "SQLite format 3")) {
            throw new InvalidFileException("The file is an SQLite database. Export its table as CSV with a header.");
        }
        if (startsWith(start, "\u00fd7zXZ") || startsWith(start, "BZh9") || startsWith(start, "(\u00b5/\u00fd")) {
            throw new InvalidFileException("The file is compressed with xz, bzip2 or zstd. Decompress it first.");
        }
        if (wideEncoding(start) == null && hasControlCharacters(new String(start, StandardCharsets.ISO_8859_1))) {
            throw binary();
        }
    }

    /** Refuses the files of systems that have no reader, markup, and binary data that resembled UTF-16 or UTF-32. */
    static void checkText(String head) {
        Matcher firewall = FIREWALL_XML.matcher(head);
        if (firewall.lookingAt()) {
            throw new InvalidFileException("The file is the configuration of "
                    + (firewall.group(1).equals("pfsense") ? "pfSense" : "OPNsense")
                    + ", which Nexus does not read. Import the files of its DHCP server instead: dhcpd.conf and"
                    + " dhcpd.leases, or kea-dhcp4.conf and Kea's lease file. Or list the static mappings as CSV with"
                    + " the header mac,ip, and import that with --reservations.");
        }
        if (DNSMASQ_LEASE.matcher(head).lookingAt()) {
            throw new InvalidFileException("The file is a dnsmasq lease file, which Nexus does not read. Convert its"
                    + " IPv4 leases to CSV and import that: awk 'BEGIN {print \"subscriber_id,mac,ip,expires_at\"}"
                    + " $3 ~ /[.]/ {print $2 \",\" $2 \",\" $3 \",\" ($1 ? $1 : \"never\")}' FILE. List IPv6 leases and"
                    + " the dhcp-host lines of dnsmasq.conf as CSV too, and import the latter with --reservations.");
        }
        if (MARKUP.matcher(head).lookingAt()) {
            throw new InvalidFileException("The file is HTML or XML, such as a workbook or a web page." + SAVE_AS_CSV);
        }
        if (hasControlCharacters(head.substring(0, Math.min(head.length(), 256)))) {
            throw binary();
        }
    }

    /** Returns the encoding, or null if it is either UTF-8 or Windows-1252. */
    static @Nullable Charset encoding(byte[] start, @Nullable Charset requested) {
        if (startsWith(start, "\u00ef\u00bb\u00bf")) {
            return StandardCharsets.UTF_8;
        }
        Charset wide = wideEncoding(start);
        return wide != null ? wide : requested;
    }

    /** Without a byte order mark, the zero bytes of ASCII characters give UTF-16 and UTF-32 away. */
    private static @Nullable Charset wideEncoding(byte[] start) {
        int[] zeros = new int[4];
        int groups = start.length / 4;
        for (int i = 0; i < groups * 4; i++) {
            zeros[i % 4] += start[i] == 0 ? 1 : 0;
        }
        StringBuilder pattern = new StringBuilder();
        for (int count : zeros) {
            pattern.append(count * 2 > groups ? '0' : 'x');
        }
        if (startsWith(start, "\u00ff\u00fe\0\0") || "x000".contentEquals(pattern)) {
            return UTF_32LE;
        }
        if (startsWith(start, "\0\0\u00fe\u00ff") || "000x".contentEquals(pattern)) {
            return UTF_32BE;
        }
        if (startsWith(start, "\u00ff\u00fe") || "x0x0".contentEquals(pattern)) {
            return StandardCharsets.UTF_16LE;
        }
        return startsWith(start, "\u00fe\u00ff") || "0x0x".contentEquals(pattern) ? StandardCharsets.UTF_16BE : null;
    }

    /** A few control characters are left to validation, which names their line. */
    private static boolean hasControlCharacters(String text) {
        long count = text.chars()
                .filter(c -> c < ' ' && !Character.isWhitespace(c) && c != 0x1b)
                .count();
        return count > 2 && count * 25 > text.length();
    }

    private static InvalidFileException binary() {
        return new InvalidFileException("The file contains binary data, not text. Export it as CSV or JSON.");
    }

    private static boolean startsWith(byte[] start, String latin1) {
        return start.length >= latin1.length()
                && new String(start, 0, latin1.length(), StandardCharsets.ISO_8859_1).equals(latin1);
    }
}
