package io.nexus.cli.bench.load;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Drives an open loop: a dedicated thread starts each call at its scheduled time. */
final class OpenLoopDriver implements LoadRun.Driver {
    private final LoadRun run;
    private final LoadModel.Open loadModel;
    private final BlockingQueue<Integer> freeSlots;
    private final Thread scheduler;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile long due;
    private volatile long started;
    private volatile boolean stopped;

    OpenLoopDriver(LoadRun run, LoadModel.Open loadModel) {
        this.run = run;
        this.loadModel = loadModel;
        this.freeSlots = new ArrayBlockingQueue<>(loadModel.inFlight());
        for (int i = 0; i < loadModel.inFlight(); i++) {
            freeSlots.add(i);
        }
        this.due = Math.min(
                run.limits().count(), loadModel.dueBy(run.limits().time().toNanos() - 1));
        this.scheduler = new Thread(this::startAll, "bench-clock");
        scheduler.setDaemon(true);
    }

    @Override
    public void begin() {
        scheduler.start();
    }

    @Override
    public void stop() {
        stopped = true;
        scheduler.interrupt();
        try {
            scheduler.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public long started() {
        return started;
    }

    @Override
    public long notStarted() {
        return due - started;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the scheduler thread writes the field.
    private void startAll() {
        for (long number = 0; number < due && !stopped; number++) {
            if (run.job().isFinished()) {
                due = number;
                break;
            }
            long intendedNanos = run.beginNanos() + loadModel.startNanos(number);
            for (long wait = intendedNanos - System.nanoTime();
                    wait > 0 && !stopped;
                    wait = intendedNanos - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            try {
                int slot = freeSlots.take();
                started++;
                references.incrementAndGet();
                run.job().start(new ScheduledCall(number, slot, intendedNanos));
            } catch (InterruptedException e) {
                break; // The run was stopped while all slots were busy.
            }
        }
        dropReference();
    }

    /**
     * Drops one reference. The scheduler thread and each call in flight hold one, and dropping the last ends the run.
     */
    private void dropReference() {
        if (references.decrementAndGet() == 0) {
            run.markDrained();
        }
    }

    private final class ScheduledCall implements Job.Ticket {
        private final long number;
        private final int slot;
        private final long intendedNanos;

        ScheduledCall(long number, int slot, long intendedNanos) {
            this.number = number;
            this.slot = slot;
            this.intendedNanos = intendedNanos;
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
            run.callCompleted(kind, intendedNanos, null);
            freeSlots.add(slot);
            dropReference();
        }

        @Override
        public void failed(int kind, String reason) {
            run.callCompleted(kind, intendedNanos, reason);
            freeSlots.add(slot);
            dropReference();
        }
    }
}
