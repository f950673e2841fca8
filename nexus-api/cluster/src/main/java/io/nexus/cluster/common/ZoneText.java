package io.nexus.cluster.common;

import io.nexus.cluster.common.TimeText.InvalidTimeException;
import io.nexus.cluster.common.TimeText.Kind;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses the zone within a time: an offset, a region such as {@code Europe/Berlin}, or an abbreviation.
 *
 * <p>{@code DateTimeFormatter} would pick one meaning of an ambiguous abbreviation such as IST, which Nexus must refuse.
 */
final class ZoneText {
    /** An offset decides alone. A mail comment, a bracketed region or an abbreviation may follow it. */
    private static final Pattern OFFSET =
            Pattern.compile("(?:UTC|GMT|UT)? ?([-+])(\\d\\d?)(?::?(\\d\\d)(?::?(\\d\\d))?)?"
                    + "(?: ?\\(.*\\)| ?\\[.*]| (?![AP]M$)[A-Z]{2,5})?");

    private static final Pattern ENCLOSED = Pattern.compile("\\(.*\\)|\\[.*]");
    private static final Pattern ANNOTATED_UTC = Pattern.compile("Z\\[.*]|(UTC|GMT) \\([A-Z ]*\\)");

    /** The abbreviations that have one meaning worldwide. */
    private static final Map<String, ZoneOffset> ABBREVIATIONS = offsets(
            "+00:00 Z UT UTC GMT WET",
            "+01:00 CET MET MEZ WEST WAT",
            "+02:00 CEST MEST MESZ EET CAT SAST",
            "+03:00 EEST MSK EAT IDT TRT",
            "+05:00 PKT",
            "+05:45 NPT",
            "+07:00 WIB ICT",
            "+08:00 HKT SGT MYT PHT AWST WITA",
            "+09:00 JST KST WIT",
            "+09:30 ACST",
            "+10:00 AEST",
            "+10:30 ACDT",
            "+11:00 AEDT",
            "+12:00 NZST",
            "+13:00 NZDT",
            "-02:30 NDT",
            "-03:00 BRT ART",
            "-03:30 NST",
            "-04:00 EDT",
            "-05:00 EST",
            "-06:00 MDT",
            "-07:00 MST PDT",
            "-08:00 AKDT",
            "-09:00 AKST",
            "-10:00 HST");

    /** RFC 5322 defines these for mail dates. Elsewhere they also mean the Philippines and Cuba. */
    private static final Map<String, ZoneOffset> MAIL_ABBREVIATIONS = offsets("-08:00 PST", "-05:00 CDT");

    private static final Set<String> AMBIGUOUS =
            Set.of("IST", "CST", "CDT", "PST", "BST", "AST", "ADT", "GST", "SST", "AMT", "ECT", "WST");

    private static final Map<String, String> REGIONS = ZoneId.getAvailableZoneIds().stream()
            .filter(id -> id.contains("/"))
            .collect(Collectors.toUnmodifiableMap(id -> id.toUpperCase(Locale.ROOT), id -> id));

    private ZoneText() {}

    private static Map<String, ZoneOffset> offsets(String... lines) {
        Map<String, ZoneOffset> offsets = new HashMap<>();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            for (int i = 1; i < words.length; i++) {
                offsets.put(words[i], ZoneOffset.of(words[0]));
            }
        }
        return Map.copyOf(offsets);
    }

    static boolean isZone(String word) {
        String name = word.toUpperCase(Locale.ROOT);
        return ABBREVIATIONS.containsKey(name)
                || AMBIGUOUS.contains(name)
                || REGIONS.containsKey(name)
                || OFFSET.matcher(name).matches();
    }

    /**
     * Parses {@code zone}, which is a part of {@code text}. Messages quote the whole text.
     *
     * @param fallback applies if the part is empty, or if it is an ambiguous abbreviation that this zone uses
     */
    static ZoneId parse(String text, String zone, @Nullable ZoneId fallback, boolean mailDate) {
        String name = zone.strip().toUpperCase(Locale.ROOT);
        if (name.isEmpty()) {
            if (fallback == null) {
                throw new InvalidTimeException(Kind.NO_ZONE, text, "has no time zone.");
            }
            return fallback;
        }
        if (ENCLOSED.matcher(name).matches()) {
            name = name.substring(1, name.length() - 1);
        }
        Matcher offset = OFFSET.matcher(name);
        if (offset.matches()) {
            int sign = offset.group(1).equals("-") ? -1 : 1;
            return ZoneOffset.ofHoursMinutesSeconds(
                    sign * number(offset.group(2)), sign * number(offset.group(3)), sign * number(offset.group(4)));
        }
        String region = REGIONS.get(name);
        if (region != null) {
            return ZoneId.of(region);
        }
        ZoneOffset known = ABBREVIATIONS.get(ANNOTATED_UTC.matcher(name).matches() ? "UTC" : name);
        if (known == null && mailDate) {
            known = MAIL_ABBREVIATIONS.get(name);
        }
        if (known != null) {
            return known;
        }
        if (fallback != null && uses(fallback, name)) {
            return fallback;
        }
        if (AMBIGUOUS.contains(name)) {
            throw new InvalidTimeException(
                    Kind.NO_ZONE, text, "has no certain time zone, because " + name + " stands for several zones.");
        }
        throw TimeText.malformed(text);
    }

    static boolean uses(ZoneId zone, String abbreviation) {
        TimeZone names = TimeZone.getTimeZone(zone);
        return abbreviation.equals(names.getDisplayName(false, TimeZone.SHORT, Locale.US))
                || abbreviation.equals(names.getDisplayName(true, TimeZone.SHORT, Locale.US));
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }
}
