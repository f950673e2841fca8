package io.nexus.server.service.search;

import io.nexus.cluster.common.ReportedAddress;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.LineHashes;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The text of a search in each form that it can be read in, and the rules by which it matches. Immutable. */
final class SearchText {
    /** Fits the longest DUID with separators. */
    private static final int BYTES_MAX = 512;

    private final String text;
    private final String folded;
    private final String part;
    private final String mac;
    private final String duid;
    private final long remoteId;

    /** Throws a {@code ProblemException} if the text is blank or too long, or has a control character. */
    SearchText(String typed) {
        String problem = typed.isBlank() ? "must not be empty" : Ids.attachmentProblem(typed, BYTES_MAX);
        if (problem != null) {
            throw Problem.field("q", "The search text %s.", problem).exception();
        }
        text = typed;
        folded = SearchTerms.fold(typed.strip());
        int firstWord = 0;
        while (firstWord < folded.length() && !Character.isLetterOrDigit(folded.charAt(firstWord))) {
            firstWord++;
        }
        part = folded.substring(firstWord);
        duid = hex(Duids.parse(folded));
        // The notations of a DUID add 0xaabbccddeeff and octets between spaces.
        mac = duid.length() == 2 * AllocationRow.MAC_BYTES ? duid : hex(Macs.parse(folded));
        remoteId = LineHashes.component(typed.strip());
    }

    private static String hex(Parsed<byte[]> octets) {
        return octets.isOk() ? HexFormat.of().formatHex(octets.get()) : "";
    }

    String text() {
        return text;
    }

    /** Returns the text as an address or a prefix, or null if it is neither. It accepts the same forms as the history. */
    @Nullable
    Prefix prefix() {
        return AddressText.parseAddressOrPrefix(ReportedAddress.normalize(folded))
                .value();
    }

    /** Returns the alternatives for {@link BloomIndex#candidates} that find every row with a {@link #wholeField}. */
    List<long[]> wholeTerms() {
        LongStream texts = Stream.of(folded, SearchTerms.fold(text), mac, duid)
                .filter(value -> !value.isEmpty())
                .mapToLong(SearchTerms::whole);
        return LongStream.concat(texts, LongStream.of(remoteId))
                .distinct()
                .mapToObj(term -> new long[] {term})
                .toList();
    }

    /** Returns the alternatives that find every row with a {@link #partField}; none if the text is too short. */
    List<long[]> partTerms() {
        long[] terms = SearchTerms.ofPart(part);
        return terms.length == 0 ? List.of() : List.of(terms);
    }

    /** Returns the name of the row's field that equals the text, or null if there is none. */
    @Nullable
    String wholeField(Searchable row) {
        if (isWhole(row.subscriber()) || (!mac.isEmpty() && mac.equals(SearchTerms.macOfName(row.subscriber())))) {
            return "subscriber_id";
        } else if (isWhole(row.customerName())) {
            return "name";
        } else if (!mac.isEmpty() && mac.equals(row.mac())) {
            return "mac";
        } else if ((!duid.isEmpty() && duid.equals(row.duid())) || (!mac.isEmpty() && mac.equals(row.macInDuid()))) {
            return "duid";
        } else if (isWhole(row.circuit())) {
            return "circuit_id";
        } else if (remoteId == row.remoteId()) {
            return "remote_id";
        }
        return isWhole(row.gateway()) ? "gateway_id" : null;
    }

    /** Returns the name of the row's field in which the text begins at a word, or null if there is none. */
    @Nullable
    String partField(Searchable row) {
        if (SearchTerms.hasPart(SearchTerms.fold(row.subscriber()), part) && !Ids.isMac(row.subscriber())) {
            return "subscriber_id";
        }
        return SearchTerms.hasPart(SearchTerms.fold(row.customerName()), part) ? "name" : null;
    }

    /** Compares without case and accents. The text matches with and without its surrounding spaces. */
    boolean isWhole(String value) {
        return !value.isEmpty()
                && (value.equals(text) || SearchTerms.fold(value).equals(folded));
    }

    /** The rule for the names of pools, pool groups, ISPs and BNGs, which are few enough to compare each one. */
    boolean occursIn(String value) {
        return isWhole(value)
                || (SearchTerms.isLongEnough(folded) && SearchTerms.fold(value).contains(folded));
    }
}
