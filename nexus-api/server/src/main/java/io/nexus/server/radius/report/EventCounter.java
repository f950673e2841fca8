package io.nexus.server.radius.report;

import java.util.ArrayList;
import java.util.List;

/**
 * Counts events so that the number since any time can be estimated. It keeps at most 32 buckets, and merges neighbours so
 * that older buckets span more time. Not thread-safe.
 */
final class EventCounter {
    private static final int BUCKETS_MAX = 32;
    private static final long NEW_BUCKET_MILLIS = 1_000;

    private final List<Bucket> buckets = new ArrayList<>(1);

    private static final class Bucket {
        final long firstMillis;
        long lastMillis;
        long count;

        Bucket(long nowMillis) {
            firstMillis = nowMillis;
            lastMillis = nowMillis;
        }
    }

    void add(long nowMillis) {
        if (buckets.isEmpty() || nowMillis - buckets.get(buckets.size() - 1).firstMillis >= NEW_BUCKET_MILLIS) {
            if (buckets.size() == BUCKETS_MAX) {
                mergeClosestPair(nowMillis);
            }
            buckets.add(new Bucket(nowMillis));
        }
        Bucket latest = buckets.get(buckets.size() - 1);
        latest.lastMillis = Math.max(latest.lastMillis, nowMillis);
        latest.count++;
    }

    /** Merges the two neighbours whose span is the smallest part of their age. */
    private void mergeClosestPair(long nowMillis) {
        int closest = 0;
        double smallest = Double.MAX_VALUE;
        for (int i = 0; i + 1 < buckets.size(); i++) {
            long firstMillis = buckets.get(i).firstMillis;
            double part = (double) (buckets.get(i + 1).lastMillis - firstMillis) / (nowMillis - firstMillis);
            if (part < smallest) {
                smallest = part;
                closest = i;
            }
        }
        Bucket later = buckets.remove(closest + 1);
        buckets.get(closest).lastMillis = later.lastMillis;
        buckets.get(closest).count += later.count;
    }

    /** Prorates the bucket in which the time lies, and rounds up. The result is 0 exactly if no event is that recent. */
    long since(long sinceMillis) {
        long count = 0;
        for (Bucket bucket : buckets) {
            if (bucket.firstMillis >= sinceMillis) {
                count += bucket.count;
            } else if (bucket.lastMillis >= sinceMillis) {
                double part = (bucket.lastMillis - sinceMillis + 1.0) / (bucket.lastMillis - bucket.firstMillis + 1);
                count += (long) Math.ceil(bucket.count * part);
            }
        }
        return count;
    }
}
