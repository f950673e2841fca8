package io.nexus.crdt;

/**
 * The arithmetic of a causal-length set (CLSet). Each element has a counter, its causal length, which starts at 0 and
 * grows whenever the element is added or removed. The length is therefore odd while the element is in the set, and the
 * greater of two lengths has seen more of the element's history.
 *
 * <p>In Nexus, an element is an address, and it is in the set while it is allocated. A length is a plain {@code int},
 * so that the allocator creates no object to advance it. {@link ElementState#join} merges two states of an element.
 */
public final class CausalLength {
    private CausalLength() {}

    /** Returns true if an element of this length is in the set. */
    public static boolean isPresent(int length) {
        return (length & 1) == 1;
    }

    /** Returns the odd length after the element is added. Adding an element that is present changes nothing. */
    public static int afterAdd(int length) {
        return isPresent(length) ? length : length + 1;
    }

    /** Returns the even length after the element is removed. Removing an element that is absent changes nothing. */
    public static int afterRemove(int length) {
        return isPresent(length) ? length + 1 : length;
    }

    /** Returns the even length from which {@link #afterAdd} leads to this odd length. */
    public static int beforeAdd(int length) {
        return length - 1;
    }

    /** Merges two lengths of one element by keeping the greater. */
    public static int join(int first, int second) {
        return Math.max(first, second);
    }
}
