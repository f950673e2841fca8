package io.nexus.cli.transfer.listing;

import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The beginning of an address whose end a listing has lost.
 *
 * @param text in lower case, and without the mark that may follow it
 * @param line the index of its line
 */
record AddressFragment(String text, int line) {
    /** Returns the ranges of all addresses that begin with the text. */
    List<AddressRange> ranges() {
        boolean isIpv6 = text.contains(":");
        // The number of groups that :: stands for is unknown, but the first of them is 0.
        String known = text.contains("::") ? text.substring(0, text.indexOf("::")) + ":0:" : text;
        char separator = isIpv6 ? ':' : '.';
        String head = known.substring(0, known.lastIndexOf(separator) + 1);
        String digits = known.substring(head.length());
        int later = (isIpv6 ? 7 : 3)
                - (int) head.chars().filter(c -> c == separator).count();
        int radix = isIpv6 ? 16 : 10;
        int max = isIpv6 ? 0xffff : 255;
        List<AddressRange> ranges = new ArrayList<>();
        if (later < 0 || digits.length() > 4 || (!isIpv6 && !digits.chars().allMatch(Character::isDigit))) {
            return ranges;
        }
        int low = digits.isEmpty() ? 0 : Integer.parseInt(digits, radix);
        int high = digits.isEmpty() ? max : low;
        while (low <= max) {
            List<Prefix> ends = SessionListing.addressesIn(head + Integer.toString(low, radix)
                    + (separator + "0").repeat(later) + " " + head + Integer.toString(Math.min(high, max), radix)
                    + (separator + Integer.toString(max, radix)).repeat(later));
            if (ends.size() == 2 && ends.get(0).family() == ends.get(1).family()) {
                ranges.add(new AddressRange(ends.get(0), ends.get(1)));
            }
            low = low == 0 ? max + 1 : low * radix;
            high = high * radix + radix - 1;
        }
        return ranges;
    }

    /** Returns the pool's addresses or prefixes in the ranges, but at most {@code max} of each range. */
    static Set<Prefix> unitsOf(List<AddressRange> ranges, KnownPool pool, int max) {
        Set<Prefix> units = new LinkedHashSet<>();
        for (AddressRange range : ranges) {
            Prefix first =
                    Collections.max(List.of(range.first(), pool.addresses().first()));
            Prefix last = Collections.min(List.of(range.last(), pool.addresses().last()));
            if (first.compareTo(last) <= 0) {
                for (long unit : pool.plan().allocatableUnits(new AddressRange(first, last), max)) {
                    units.add(pool.plan().prefix(unit));
                }
            }
        }
        return units;
    }
}
