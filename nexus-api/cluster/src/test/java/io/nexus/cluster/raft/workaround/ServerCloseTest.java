package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ServerCloseTest {
    @Test
    @Timeout(value = 30, unit = TimeUnit.SECONDS)
    void aLogThatWaitsForItsOwnCleaner_isClosedAllTheSame() throws Exception {
        ReentrantLock lock = new ReentrantLock();
        CountDownLatch cleaning = new CountDownLatch(1);
        AwaitToRun cleaner = new AwaitToRun("test", () -> {
                    cleaning.countDown();
                    lock.lock();
                    lock.unlock();
                })
                .start();
        CountDownLatch ended = new CountDownLatch(1);
        RatisServerCloser.close(
                () -> { // as SegmentedRaftLog.close does
                    lock.lock();
                    try {
                        do {
                            cleaner.signal(); // a signal is lost until the cleaner's thread waits for it
                        } while (!cleaning.await(50, TimeUnit.MILLISECONDS));
                        cleaner.close();
                        assertThat(Thread.interrupted()).isTrue();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    } finally {
                        lock.unlock();
                    }
                    ended.countDown();
                });
        assertThat(ended.getCount()).isZero();
    }
}
