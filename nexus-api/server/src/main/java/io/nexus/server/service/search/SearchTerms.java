package io.nexus.server.service.search;

import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import java.lang.Character.UnicodeScript;
import java.text.Normalizer;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Derives <em>terms</em>, the hashes that {@link BloomIndex} stores. Terms are never written to disk. Pure.
 *
 * <p>Each value has a term for its whole text. A name also has terms for the prefixes that begin at each of its words. For
 * example, {@code jane.doe@isp} has {@code jan}, {@code jane} and so on up to {@code jane.doe@}, then {@code doe},
 * {@code doe@} and {@code isp}.
 */
final class SearchTerms {
    private static final int PREFIX_MIN = 3;

    /** A Chinese or Japanese name often has only two characters. */
    private static final int CJK_PREFIX_MIN = 2;

    private static final Set<UnicodeScript> CJK_SCRIPTS =
            EnumSet.of(UnicodeScript.HAN, UnicodeScript.HIRAGANA, UnicodeScript.KATAKANA);
    /** Each character costs a term, so a prefix that has left its first word ends here. */
    private static final int PHRASE_MAX = 12;

    private static final int WORD_MAX = 32;
    private static final long WHOLE_SEED = 1;
    private static final long PREFIX_SEED = 2;
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
    private static final Pattern ACCENTS = Pattern.compile("[\\u0300-\\u036f]");

    private SearchTerms() {}

    static void of(Searchable row, LongConsumer terms) {
        addValues(row, terms);
        row.secondParties(Scope.ALL).forEach(party -> addValues(party, terms));
    }

    private static void addValues(Searchable row, LongConsumer terms) {
        String mac = macOfName(row.subscriber());
        if (mac.isEmpty()) {
            addName(fold(row.subscriber()), terms);
        }
        addName(fold(row.customerName()), terms);
        addWhole(mac, terms);
        addWhole(row.mac(), terms);
        addWhole(row.duid(), terms);
        addWhole(row.macInDuid(), terms);
        addWhole(fold(row.circuit()), terms);
        addWhole(fold(row.gateway()), terms);
        if (row.remoteId() != 0) {
            terms.accept(row.remoteId());
        }
    }

    /** Returns the hex digits of a subscriber id that is a MAC address, or the empty text. Such an id has no words. */
    static String macOfName(String subscriber) {
        return Ids.isMac(subscriber)
                ? HexFormat.of().formatHex(Macs.parse(subscriber).get())
                : "";
    }

    /** Returns the term of a whole, folded value. */
    static long whole(String folded) {
        long hash = WHOLE_SEED;
        for (int i = 0; i < folded.length(); i++) {
            hash = next(hash, folded.charAt(i));
        }
        return hash;
    }

    /** Returns terms that a name has if it {@linkplain #hasPart has this part}; none if the part is too short. */
    static long[] ofPart(String folded) {
        LongStream.Builder terms = LongStream.builder();
        addPrefixes(folded, true, terms);
        return terms.build().toArray();
    }

    /** Returns whether the part occurs in the name at the beginning of a word. Both are folded. */
    static boolean hasPart(String name, String part) {
        int at = name.indexOf(part);
        while (at >= 0 && !beginsWord(name, at)) {
            at = name.indexOf(part, at + 1);
        }
        return at >= 0;
    }

    /** Removes case and accents, so that {@code Müller} becomes {@code muller}. */
    static String fold(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        for (int i = 0; i < lower.length(); i++) {
            if (lower.charAt(i) >= 0x80) {
                String decomposed = Normalizer.normalize(lower, Normalizer.Form.NFD);
                return ACCENTS.matcher(decomposed).replaceAll("").replace('ς', 'σ');
            }
        }
        return lower;
    }

    private static void addWhole(String folded, LongConsumer terms) {
        if (!folded.isEmpty()) {
            terms.accept(whole(folded));
        }
    }

    private static void addName(String folded, LongConsumer terms) {
        addWhole(folded, terms);
        addPrefixes(folded, false, terms);
    }

    /** A prefix ends after an {@code @}, so that all names of a realm share the realm's terms. */
    private static void addPrefixes(String text, boolean onlyLongest, LongConsumer terms) {
        for (int start = 0; start < text.length(); start++) {
            if (!beginsWord(text, start)) {
                continue;
            }
            long hash = PREFIX_SEED;
            int length = 0;
            int lengthMin = prefixMin(text.charAt(start));
            boolean isFirstWord = true;
            for (char c = 0; c != '@' && start + length < text.length(); ) {
                c = text.charAt(start + length);
                isFirstWord &= Character.isLetterOrDigit(c) && !Character.isIdeographic(c);
                if (length >= (isFirstWord ? WORD_MAX : PHRASE_MAX)) {
                    break;
                }
                hash = next(hash, c);
                if (++length >= lengthMin && !onlyLongest) {
                    terms.accept(hash);
                }
            }
            if (length >= lengthMin && onlyLongest) {
                terms.accept(hash);
            }
        }
    }

    /** Returns whether a folded text has enough characters to match a part of a name. */
    static boolean isLongEnough(String part) {
        return !part.isEmpty() && part.length() >= prefixMin(part.charAt(0));
    }

    private static int prefixMin(char first) {
        return first >= 0x80 && CJK_SCRIPTS.contains(UnicodeScript.of(first)) ? CJK_PREFIX_MIN : PREFIX_MIN;
    }

    /** Each ideograph begins a word, because Chinese and Japanese put no space between a family name and a given name. */
    private static boolean beginsWord(String text, int at) {
        return at < text.length()
                && Character.isLetterOrDigit(text.charAt(at))
                && (at == 0
                        || Character.isIdeographic(text.charAt(at))
                        || !Character.isLetterOrDigit(text.charAt(at - 1)));
    }

    private static long next(long hash, char c) {
        long mixed = (hash * MULTIPLIER + c) * MULTIPLIER;
        return mixed ^ mixed >>> 29;
    }
}
