package io.nexus.statemachine.model;

/** An inclusive range of addresses of one family. Both ends are full-length prefixes. */
public record AddressRange(Prefix first, Prefix last) {
    public AddressRange {
        if (!first.isAddress() || !last.isAddress() || first.family() != last.family()) {
            throw new IllegalArgumentException("A range needs two addresses of the same family");
        }
        if (first.compareTo(last) > 0) {
            throw new IllegalArgumentException(
                    "The range ends before it starts: " + first.address() + "-" + last.address());
        }
    }

    /** Returns the range of all addresses in the prefix. */
    public static AddressRange of(Prefix prefix) {
        return new AddressRange(prefix.firstAddress(), prefix.lastAddress());
    }

    /** Parses a single address, a subnet, {@code first-last}, or a short range such as {@code 10.0.0.1-20}. */
    public static Parsed<AddressRange> parse(String text) {
        int dash = text.indexOf('-');
        if (dash < 0) {
            Parsed<Prefix> whole = AddressText.parseAddressOrPrefix(text);
            return whole.isOk() ? Parsed.ok(of(whole.get())) : whole.recast();
        }
        Parsed<Prefix> first = AddressText.parseAddress(text.substring(0, dash));
        Parsed<Prefix> last = AddressText.parseAddress(lastAddress(text.substring(0, dash), text.substring(dash + 1)));
        if (!first.isOk() || !last.isOk()) {
            return (first.isOk() ? last : first).recast();
        }
        if (first.get().family() != last.get().family()) {
            return Parsed.bad("%s mixes IPv4 and IPv6", Quoted.of(text));
        }
        if (first.get().compareTo(last.get()) > 0) {
            return Parsed.bad("%s ends before it starts", Quoted.of(text));
        }
        return Parsed.ok(new AddressRange(first.get(), last.get()));
    }

    /**
     * Completes a short range, whose end replaces the last octet or group of its start. A start that ends with {@code ::}
     * is left alone, because the end could also mean the last group that is written.
     */
    private static String lastAddress(String first, String end) {
        int separator = Math.max(first.lastIndexOf('.'), first.lastIndexOf(':'));
        boolean isShort = !end.isEmpty() && end.indexOf('.') < 0 && end.indexOf(':') < 0;
        return isShort && separator < first.length() - 1 ? first.substring(0, separator + 1) + end : end;
    }

    public boolean isInside(Prefix prefix) {
        return prefix.contains(first) && prefix.contains(last);
    }

    /** Returns whether this range and the prefix share an address. */
    public boolean overlaps(Prefix prefix) {
        return first.family() == prefix.family()
                && first.compareTo(prefix.lastAddress()) <= 0
                && last.compareTo(prefix.firstAddress()) >= 0;
    }

    /** Returns the part of this range that lies inside the prefix, which must overlap it. */
    public AddressRange within(Prefix prefix) {
        return intersection(of(prefix));
    }

    /** Returns whether the two ranges share an address. */
    public boolean overlaps(AddressRange other) {
        return first.compareTo(other.last) <= 0 && last.compareTo(other.first) >= 0;
    }

    /** True if every address of the other range is in this one. */
    public boolean contains(AddressRange other) {
        return first.compareTo(other.first) <= 0 && last.compareTo(other.last) >= 0;
    }

    /** The addresses that this range shares with one that it overlaps. */
    public AddressRange intersection(AddressRange other) {
        return new AddressRange(
                first.compareTo(other.first) < 0 ? other.first : first,
                last.compareTo(other.last) > 0 ? other.last : last);
    }

    /** The smallest range that contains this one and another one of the same family. */
    public AddressRange span(AddressRange other) {
        return new AddressRange(
                first.compareTo(other.first) < 0 ? first : other.first,
                last.compareTo(other.last) > 0 ? last : other.last);
    }

    /** The longest prefix that contains the whole range. */
    public Prefix coveringPrefix() {
        return first.commonPrefix(last);
    }

    /**
     * The form {@code first-last}, also where a shorter one exists.
     * Stored rejections contain this text, so it never changes; the command log fixtures hold it.
     */
    public String firstToLast() {
        return first.address() + "-" + last.address();
    }

    /**
     * Returns the shortest of the forms that {@link #parse} reads.
     * Stored rejections contain this text, so it never changes; the command log fixtures hold it.
     */
    @Override
    public String toString() {
        if (first.equals(last)) {
            return first.address();
        }
        Prefix common = coveringPrefix();
        return of(common).equals(this) ? common.toString() : firstToLast();
    }
}
