package io.nexus.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CausalLengthProperties {
    @Test
    void join_isCommutativeAssociativeAndIdempotent() {
        Seeds.forEach(2_000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            ElementState a = state(random);
            ElementState b = state(random);
            ElementState c = state(random);

            assertThat(a.join(b)).isEqualTo(b.join(a));
            assertThat(a.join(b).join(c)).isEqualTo(a.join(b.join(c)));
            assertThat(a.join(a)).isEqualTo(a);
        });
    }

    @Test
    void join_prefersTheGreaterLength_andThenTheLaterSeq() {
        assertThat(new ElementState(3, 1).join(new ElementState(2, 9))).isEqualTo(new ElementState(3, 1));
        assertThat(new ElementState(3, 1).join(new ElementState(3, 9))).isEqualTo(new ElementState(3, 9));
    }

    @Test
    void addAndRemove_advanceTheLengthOnlyIfTheyChangeTheSet() {
        Seeds.forEach(200, seed -> {
            int absent = 2 * new SplittableRandom(seed).nextInt(Integer.MAX_VALUE / 2);
            int present = CausalLength.afterAdd(absent);

            assertThat(CausalLength.isPresent(absent)).isFalse();
            assertThat(CausalLength.isPresent(present)).isTrue();
            assertThat(present).isEqualTo(absent + 1);
            assertThat(CausalLength.beforeAdd(present)).isEqualTo(absent);
            assertThat(CausalLength.afterRemove(present)).isEqualTo(absent + 2);
            assertThat(CausalLength.afterAdd(present)).isEqualTo(present);
            assertThat(CausalLength.afterRemove(absent)).isEqualTo(absent);
        });
    }

    /** The ranges are small, so that equal lengths and equal seqs are frequent. */
    private static ElementState state(SplittableRandom random) {
        return new ElementState(random.nextInt(4), random.nextInt(4));
    }
}
