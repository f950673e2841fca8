package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.source.AddressScanner;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Keeps the addresses that occur in the input outside its imported rows. A mention is the occurrence of an address in one
 * line. The scan of the raw text adds mentions shortly before the reader sees them, and each row removes its own. What
 * remains was not imported, whether or not the reader said so. Imported rows therefore cost no memory here.
 */
final class AddressMentions {
    static final int MENTIONS_MAX = 250_000;

    /** More addresses than a reader's buffer holds. No row is likely to claim a mention that is older. */
    private static final int LOOKAHEAD = 4_096;

    private static final int OLD_MENTIONS_PER_ADDRESS = 4;
    private static final int PLACES_PER_ADDRESS = 8;
    private static final int PLACE_CHARS_MAX = 80;
    private static final int CLAIMS_MAX = 64;

    /** Matches the places whose text is a password, which a warning must not quote even if it looks like an address. */
    private static final Pattern SECRET = Pattern.compile("(?i)^(column|key|parameter) .*(passw|pwd|secret)");

    /** The occurrences of an address in one line of the raw text, or in one place that the reader has named. */
    static final class Mention {
        final RowPosition position;
        /** The reader's name for the place, or empty. */
        final String place;

        int length;
        private int occurrences = 1;
        private final long sequence;
        /** The part of the line in which the reader named the place. */
        private long part;

        private Mention(RowPosition position, String place, int length, long sequence) {
            this.position = position;
            this.place = place;
            this.length = length;
            this.sequence = sequence;
        }
    }

    /** An address in a text of the reader. */
    private record Token(Prefix address, int length) {}

    /** What the reader has reported about one address at the current position. */
    private static final class Claim {
        /** The occurrences that were removed with their line, and that the reader has yet to report. */
        int credit;

        /** The part of the line whose row has the address, or -1. */
        long rowPart = -1;
    }

    private final ImportPoolIndex pools;
    private final Map<Prefix, List<Mention>> byAddress = new HashMap<>();
    private final Map<Prefix, Claim> claims = new LinkedHashMap<>();
    private final List<Token> tokens = new ArrayList<>();
    private final AddressScanner tokenScanner = new AddressScanner(this::addToken);
    private RowPosition claimPosition = RowPosition.ofLine(0);
    private String latestPlace = "";
    private long sequence;
    private long part;
    private int size;
    /** The number of pools when the limit made this class drop the addresses outside them, or -1. */
    private int poolsAtLimit = -1;

    private boolean hasDroppedPoolAddress;

    AddressMentions(ImportPoolIndex pools) {
        this.pools = pools;
    }

    /** Returns the listener for the raw text of one file, whose name is as in {@link RowPosition}. */
    AddressScanner.Listener listener(String file) {
        return (address, length, line) -> addRaw(new RowPosition(file, line), address, length);
    }

    private void addRaw(RowPosition position, Prefix address, int length) {
        sequence++;
        List<Mention> mentions = byAddress.getOrDefault(address, List.of());
        Mention last = mentions.isEmpty() ? null : mentions.get(mentions.size() - 1);
        if (last != null && last.place.isEmpty() && last.position.equals(position)) {
            last.occurrences++;
            last.length = Math.max(last.length, length);
        } else if (mentions.size() < OLD_MENTIONS_PER_ADDRESS
                || sequence - mentions.get(OLD_MENTIONS_PER_ADDRESS - 1).sequence < LOOKAHEAD) {
            add(address, new Mention(position, "", length, sequence));
        }
    }

    private void add(Prefix address, Mention mention) {
        if (size == MENTIONS_MAX && poolsAtLimit < 0) {
            poolsAtLimit = pools.all().size();
            byAddress.keySet().removeIf(known -> pools.containing(known, "").isEmpty());
            size = byAddress.values().stream().mapToInt(List::size).sum();
        }
        if (poolsAtLimit >= 0 && pools.containing(address, "").isEmpty()) {
            return;
        }
        if (size == MENTIONS_MAX) {
            hasDroppedPoolAddress = true;
            return;
        }
        byAddress.computeIfAbsent(address, unused -> new ArrayList<>(1)).add(mention);
        size++;
    }

    /** Accounts for the addresses in the cells of a row or in a network fact, and for their repetitions there. */
    void row(RowPosition position, Collection<String> cells) {
        tokens.clear();
        cells.forEach(tokenScanner::scan);
        for (int i = 0; i < tokens.size(); i++) {
            Prefix address = tokens.get(i).address();
            // A reader may copy the address into another cell, as in the holder unknown-ADDRESS.
            if (i == 0 || !address.equals(tokens.get(i - 1).address())) {
                claim(position, address).rowPart = part;
                List<Mention> mentions = byAddress.getOrDefault(address, List.of());
                for (int k = mentions.size() - 1; k >= 0; k--) {
                    if (!mentions.get(k).place.isEmpty()
                            && mentions.get(k).part == part
                            && mentions.get(k).position.equals(position)) {
                        remove(address, mentions, k);
                    }
                }
            }
        }
    }

    /** Gives the addresses in a text that is not imported the name of their place. */
    void unused(RowPosition position, String place, String text) {
        tokens.clear();
        tokenScanner.scan(text);
        for (Token token : tokens) {
            if (claim(position, token.address()).rowPart == part
                    || SECRET.matcher(place).find()) {
                continue;
            }
            String name = SourceSummary.truncated(place, PLACE_CHARS_MAX);
            latestPlace = name.equals(latestPlace) ? latestPlace : name;
            if (isNewPlace(token.address(), latestPlace)) {
                Mention mention = new Mention(position, latestPlace, token.length(), sequence);
                mention.part = part;
                add(token.address(), mention);
            }
        }
    }

    /** Begins the next part of a line. */
    void boundary() {
        part++;
    }

    /** Forgets the addresses in a text that needs no warning. */
    void dismiss(RowPosition position, String text) {
        tokens.clear();
        tokenScanner.scan(text);
        tokens.forEach(token -> claim(position, token.address()));
    }

    private boolean isNewPlace(Prefix address, String place) {
        int places = 0;
        for (Mention mention : byAddress.getOrDefault(address, List.of())) {
            if (mention.place.equals(place)) {
                return false;
            }
            places += mention.place.isEmpty() ? 0 : 1;
        }
        return places < PLACES_PER_ADDRESS;
    }

    private void addToken(Prefix address, int length, long unusedLine) {
        tokens.add(new Token(address, length));
    }

    /** Removes the raw mention that is nearest at or below the line where a row or another part begins. */
    private Claim claim(RowPosition position, Prefix address) {
        if (!position.equals(claimPosition)) {
            claims.clear();
            claimPosition = position;
        } else if (claims.size() > CLAIMS_MAX) {
            claims.remove(claims.keySet().iterator().next());
        }
        Claim claim = claims.computeIfAbsent(address, unused -> new Claim());
        if (claim.credit > 0) {
            claim.credit--;
            return claim;
        }
        List<Mention> mentions = byAddress.getOrDefault(address, List.of());
        int nearest = -1;
        long nearestDistance = Long.MAX_VALUE;
        for (int i = 0; i < mentions.size() && nearestDistance > 0; i++) {
            long distance = mentions.get(i).position.line() - position.line();
            if (mentions.get(i).place.isEmpty() && distance >= 0 && distance < nearestDistance) {
                nearest = i;
                nearestDistance = distance;
            }
        }
        if (nearest >= 0) {
            claim.credit = mentions.get(nearest).occurrences - 1;
            remove(address, mentions, nearest);
        }
        return claim;
    }

    private void remove(Prefix address, List<Mention> mentions, int index) {
        mentions.remove(index);
        size--;
        if (mentions.isEmpty()) {
            byAddress.remove(address);
        }
    }

    /** Returns the mentions that no row accounts for. */
    Map<Prefix, List<Mention>> remaining() {
        return byAddress;
    }

    /** Returns whether the limit may have hidden an address of a pool. */
    boolean isIncomplete() {
        return hasDroppedPoolAddress || (poolsAtLimit >= 0 && pools.all().size() > poolsAtLimit);
    }
}
