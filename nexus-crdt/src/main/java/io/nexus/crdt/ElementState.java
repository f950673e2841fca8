package io.nexus.crdt;

/**
 * The state of one element of the CLSet after a change set.
 *
 * @param length the element's {@link CausalLength}
 * @param seq the seq of the change set. It orders changes that keep the length, such as the renewals of a lease, and is
 *     comparable only within one incarnation of one stream.
 */
public record ElementState(int length, long seq) {
    /**
     * The merge of the CLSet: returns the state with the greater length, or the later state if the lengths are equal.
     * It is commutative, associative and idempotent, so the order and repetition of states do not affect the result.
     */
    public ElementState join(ElementState other) {
        if (length == other.length) {
            return seq >= other.seq ? this : other;
        }
        return CausalLength.join(length, other.length) == length ? this : other;
    }
}
