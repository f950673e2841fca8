package io.nexus.cluster.raft.workaround;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * A signal that is remembered until its one consumer waits. The class of Ratis 3.3.0 forgets a signal that arrives
 * between the consumer's check for work and its wait, so the consumer sleeps until its timeout although it has work.
 * Thread-safe.
 *
 * <p>This class can be removed when {@code LatchedSignalTest.signalBeforeWait_withRatisAlone_isLost} fails.
 */
final class LatchedSignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    LatchedSignal(Object name) {
        super(name);
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signalled = time > 0 && signals.tryAcquire(time, unit);
        signals.drainPermits();
        return signalled;
    }
}
