package io.nexus.cluster.raft.workaround;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class LatchedSignalTest {
    @Test
    void signalBeforeWait_withRatisAlone_isLost() throws InterruptedException {
        AwaitForSignal signal = new AwaitForSignal("test");
        signal.signal();

        assertThat(signal.await(1, MILLISECONDS)).isFalse();
    }

    @Test
    void signalsBeforeWait_endOneWait() throws InterruptedException {
        AwaitForSignal signal = new LatchedSignal("test");
        signal.signal();
        signal.signal();

        assertThat(signal.await(1, MINUTES)).isTrue();
        assertThat(signal.await(1, MILLISECONDS)).isFalse();
    }

    @Test
    void waitWithoutTime_consumesTheSignal() throws InterruptedException {
        AwaitForSignal signal = new LatchedSignal("test");
        signal.signal();

        assertThat(signal.await(0, MILLISECONDS)).isFalse();
        assertThat(signal.await(1, MILLISECONDS)).isFalse();
    }
}
