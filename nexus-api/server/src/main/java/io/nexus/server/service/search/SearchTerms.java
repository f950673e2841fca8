package io.nexus.server.service.search;

import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.Locale;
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
    static final int PREFIX_MIN = 3;
    /** Each character costs a term, so a prefix that has left its first word ends here. */
    private static final int PHRASE_MAX = 12;

    private static final int WORD_MAX = 32;
    private static final long WHOLE_SEED = 1;
    private static final long PREFIX_SEED = 2;
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
    private static final Pattern ACCENTS = Pattern.compile("[\\u0300-\\u036f]");

    private SearchTerms() {}

    static void of(Searchable row, LongConsumer terms) {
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
            boolean isFirstWord = true;
            for (char c = 0; c != '@' && start + length < text.length(); ) {
                c = text.charAt(start + length);
                isFirstWord &= Character.isLetterOrDigit(c);
                if (length >= (isFirstWord ? WORD_MAX : PHRASE_MAX)) {
                    break;
                }
                hash = next(hash, c);
                if (++length >= PREFIX_MIN && !onlyLongest) {
                    terms.accept(hash);
                }
            }
            if (length >= PREFIX_MIN && onlyLongest) {
                terms.accept(hash);
            }
        }
    }

    private static boolean beginsWord(String text, int at) {
        return at < text.length()
                && Character.isLetterOrDigit(text.charAt(at))
                && (at == 0 || !Character.isLetterOrDigit(text.charAt(at - 1)));
    }

    private static long next(long hash, char c) {
        long mixed = (hash * MULTIPLIER + c) * MULTIPLIER;
        return mixed ^ mixed >>> 29;
    }
}
