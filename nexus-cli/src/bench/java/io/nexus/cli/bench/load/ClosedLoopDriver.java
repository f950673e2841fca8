package io.nexus.cli.bench.load;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Drives a closed loop. There is one slot per call in flight, and the thread that completes a slot's call starts its
 * next one.
 */
final class ClosedLoopDriver implements LoadRun.Driver {
    private final LoadRun run;
    private final AtomicLong next = new AtomicLong();
    private final AtomicInteger activeSlots;
    private volatile boolean stopped;

    ClosedLoopDriver(LoadRun run) {
        this.run = run;
        this.activeSlots = new AtomicInteger(run.loadModel().inFlight());
    }

    @Override
    public void begin() {
        for (int i = 0; i < run.loadModel().inFlight(); i++) {
            new Slot(i).advance();
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public long started() {
        return Math.min(next.get(), run.limits().count());
    }

    @Override
    public long notStarted() {
        return 0;
    }

    private final class Slot implements Job.Ticket {
        private static final int STARTING = 0;
        private static final int WAITING = 1;
        private static final int COMPLETED_DURING_START = 2;

        private final int slot;
        private final AtomicInteger state = new AtomicInteger();
        private volatile long number;
        private volatile long startNanos;

        Slot(int slot) {
            this.slot = slot;
        }

        /**
         * Starts the slot's next call. Calls that complete synchronously are handled in a loop, so the stack cannot
         * grow.
         */
        void advance() {
            do {
                number = stopped ? Long.MAX_VALUE : next.getAndIncrement();
                if (number >= run.limits().count()) {
                    if (activeSlots.decrementAndGet() == 0) {
                        run.markDrained();
                    }
                    return;
                }
                state.set(STARTING);
                startNanos = System.nanoTime();
                run.job().start(this);
            } while (!state.compareAndSet(STARTING, WAITING));
        }

        @Override
        public long number() {
            return number;
        }

        @Override
        public int slot() {
            return slot;
        }

        @Override
        public void succeeded(int kind) {
            run.callCompleted(kind, startNanos, null);
            startNext();
        }

        @Override
        public void failed(int kind, String reason) {
            run.callCompleted(kind, startNanos, reason);
            startNext();
        }

        private void startNext() {
            if (!state.compareAndSet(STARTING, COMPLETED_DURING_START)) {
                advance();
            }
        }
    }
}
