package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a {@link BngRow} that records what suggests that the BNG has failed. Any packet of the BNG disproves that, and
 * removes the record. It needs feature level 6.
 *
 * <pre>
 * | count | (subscriber: u64 | at) ... | refused at | failed at | login at |          numbers are vints, times in ms
 * </pre>
 *
 * @param departures the recent ones, oldest first, with one for each subscriber
 * @param refusedAtMillis when a login at another BNG was last refused while this BNG had its subscriber's lease; 0 for never
 * @param failedAtMillis since when the BNG counts as failed; 0 if it does not
 * @param loginAtMillis when a login from the BNG removed the earlier signs; 0 for never. The row records no other logins.
 */
public record FailoverSigns(List<Departure> departures, long refusedAtMillis, long failedAtMillis, long loginAtMillis) {
    public static final FailoverSigns NONE = new FailoverSigns(List.of(), 0, 0, 0);

    /** This many departures show the failure of a BNG of any size, so a row stores no more. They take less than 4 KiB. */
    public static final int DEPARTURES_MAX = 256;

    /** Routers notice a failure within this time of each other. Devices with copied credentials must not add up over days. */
    public static final long RECENT_MILLIS = 300_000;

    /**
     * A login at another BNG with the user name and MAC address of a lease at this one.
     *
     * @param subscriber a hash of the user name
     */
    public record Departure(long subscriber, long atMillis) {
        public boolean isRecent(long nowMillis) {
            return nowMillis - atMillis < RECENT_MILLIS;
        }
    }

    public FailoverSigns {
        departures = List.copyOf(departures);
    }

    public boolean hasFailed() {
        return failedAtMillis != 0;
    }

    /** A subscriber's further attempts keep the time of the first. */
    public FailoverSigns withDeparture(long subscriber, long nowMillis) {
        List<Departure> recent = new ArrayList<>(departures);
        recent.removeIf(departure -> !departure.isRecent(nowMillis));
        if (recent.size() == DEPARTURES_MAX || recent.stream().anyMatch(each -> each.subscriber == subscriber)) {
            return this;
        }
        recent.add(new Departure(subscriber, nowMillis));
        return new FailoverSigns(recent, refusedAtMillis, failedAtMillis, loginAtMillis);
    }

    public FailoverSigns withRefusal(long atMillis) {
        return new FailoverSigns(departures, atMillis, failedAtMillis, loginAtMillis);
    }

    public FailoverSigns withFailure(long atMillis) {
        return new FailoverSigns(departures, refusedAtMillis, atMillis, loginAtMillis);
    }

    /** A login that has no sign to remove changes nothing, so that the logins of a working BNG write no row. */
    public FailoverSigns afterLogin(long nowMillis) {
        return departures.isEmpty() && refusedAtMillis == 0 && !hasFailed()
                ? this
                : new FailoverSigns(List.of(), 0, 0, nowMillis);
    }

    void write(ByteWriter out) {
        out.vint(departures.size());
        departures.forEach(departure -> out.u64(departure.subscriber).vint(departure.atMillis));
        out.vint(refusedAtMillis).vint(failedAtMillis).vint(loginAtMillis);
    }

    static FailoverSigns read(ByteReader in) {
        List<Departure> departures = new ArrayList<>();
        for (int left = in.vint(DEPARTURES_MAX); left > 0; left--) {
            departures.add(new Departure(in.u64(), in.vint()));
        }
        return new FailoverSigns(departures, in.vint(), in.vint(), in.vint());
    }
}
