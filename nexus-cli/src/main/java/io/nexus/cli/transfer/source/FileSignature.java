package io.nexus.cli.transfer.source;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the files that an import cannot read by their beginning, and names the remedy. */
final class FileSignature {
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

    /** Refuses known binary formats. */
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
    }

    /** Refuses the files of systems that have no reader, markup, and other binary data. */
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
            throw new InvalidFileException(
                    RowPosition.ofLine(1),
                    "The file contains binary data, or UTF-16 or UTF-32 without a byte order mark."
                            + " Export it as CSV or JSON in UTF-8, or name its encoding, as in --encoding UTF-16LE.");
        }
    }

    /** A few control characters are left to validation, which names their line. */
    private static boolean hasControlCharacters(String text) {
        long count = text.chars()
                .filter(c -> c < ' ' && !Character.isWhitespace(c) && c != 0x1b)
                .count();
        return count > 2 && count * 25 > text.length();
    }

    private static boolean startsWith(byte[] start, String latin1) {
        return start.length >= latin1.length()
                && new String(start, 0, latin1.length(), StandardCharsets.ISO_8859_1).equals(latin1);
    }
}
