package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;

/** What a pool that has lost writes awaits from one BNG. Every kind is stored as a BNG and three numbers, of which the unused are 0. */
public sealed interface BngWait {
    Bng bng();

    default boolean isDone() {
        return false;
    }

    /** True if the wait has not ended, and no report or call of the BNG has arrived since the loss. */
    default boolean isUnheard() {
        return false;
    }

    /** True if the wait makes no progress, because the BNG's reports or calls have not begun or have stopped. */
    default boolean isSilent(long nowMillis) {
        return false;
    }

    /** Returns the interval of the reports that the pool awaits; 0 if it awaits none. */
    default long intervalMillis() {
        return 0;
    }

    /** Returns when a BNG that synchronizes has last called; 0 if it has not called since the loss, or does not synchronize. */
    default long lastCallMillis() {
        return 0;
    }

    /**
     * The pool needs a <em>period</em> of 1.5 intervals in which the BNG's Interim-Updates, or its calls on the API, have arrived.
     *
     * @param firstMillis the beginning of the period; 0 if no report has arrived. A pause or an unheard session moves it on.
     * @param lastMillis the end of the period, which lags by up to a quarter of the interval, and by 30 seconds at most
     */
    record Reports(Bng bng, long intervalMillis, long firstMillis, long lastMillis) implements BngWait {
        public long neededMillis() {
            return intervalMillis + intervalMillis / 2;
        }

        @Override
        public boolean isDone() {
            return lastMillis - firstMillis >= neededMillis();
        }

        @Override
        public boolean isUnheard() {
            return firstMillis == 0;
        }

        @Override
        public boolean isSilent(long nowMillis) {
            return !isDone() && (isUnheard() || nowMillis - lastMillis > neededMillis());
        }

        /** Returns when the period is long enough if the BNG reports from now on. */
        public long doneAtMillis(long nowMillis) {
            return (isSilent(nowMillis) ? nowMillis : firstMillis) + neededMillis();
        }
    }

    /** The pool needs the session tables of a BNG on the API that synchronizes. */
    record Table(Bng bng, long lastCallMillis) implements BngWait {
        @Override
        public boolean isUnheard() {
            return lastCallMillis == 0;
        }

        @Override
        public boolean isSilent(long nowMillis) {
            return isUnheard() || nowMillis - lastCallMillis > SyncCommand.OUTAGE_MILLIS;
        }
    }

    /** A RADIUS BNG sends packets, but has no reporting session in the pool. Its forgotten sessions will have reported by the given time. */
    record Newcomer(Bng bng, long untilMillis) implements BngWait {}

    /**
     * A table, a listing or the operator's waiver has ended the wait at {@code atMillis}.
     *
     * @param lastCallMillis the last call of a BNG whose {@link Table} was awaited. A waived {@link Newcomer} has no calls, and keeps
     *     its {@code untilMillis} here instead. Otherwise 0.
     */
    record Done(Bng bng, long lastCallMillis, long atMillis) implements BngWait {
        @Override
        public boolean isDone() {
            return true;
        }
    }

    /**
     * Dates the first call of any BNG to a WATCHING pool. It counts as done because no table is due for it, but {@link
     * LearningRow#awaitsFirstTables} still gives the other BNGs three call intervals from this time.
     */
    record FirstCall(long lastCallMillis) implements BngWait {
        /** No real BNG has an empty id. */
        private static final Bng NO_BNG = Bng.ofApi("");

        @Override
        public Bng bng() {
            return NO_BNG;
        }

        @Override
        public boolean isDone() {
            return true;
        }
    }

    default void write(ByteWriter out) {
        LeaseUsageCodec.writeBng(out, bng());
        out.vint(intervalMillis());
        if (this instanceof Reports reports) {
            out.vint(reports.firstMillis).vint(reports.lastMillis);
        } else if (this instanceof Newcomer newcomer) {
            out.vint(newcomer.untilMillis).vint(0);
        } else if (this instanceof Done done) {
            out.vint(done.lastCallMillis).vint(done.atMillis);
        } else {
            out.vint(lastCallMillis()).vint(this instanceof FirstCall ? lastCallMillis() : 0);
        }
    }

    static BngWait read(ByteReader in) {
        Bng bng = LeaseUsageCodec.readBng(in);
        long interval = in.vint();
        long first = in.vint();
        long last = in.vint();
        if (interval != 0) {
            return new Reports(bng, interval, first, last);
        } else if (last == 0) {
            return bng.isOnApi() ? new Table(bng, first) : new Newcomer(bng, first);
        }
        return bng.equals(FirstCall.NO_BNG) && first == last ? new FirstCall(first) : new Done(bng, first, last);
    }
}
