package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.load.Bounds;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.Pace;
import io.nexus.cli.bench.load.Steps;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Measures replication lag. It allocates at a fixed rate and, for a sample of the writes, times the interval from the
 * acknowledgement until each node returns the write from its own replica.
 */
final class SyncWorkload implements Workload {
    private static final double RATE = 200;
    private static final double FOLLOWED_PER_SECOND = 25;

    @Override
    public void run(Session session) throws InterruptedException {
        Plan plan = session.plan();
        double rate = plan.pace() instanceof Pace.Open open ? open.perSecond() : RATE;
        Pace pace = new Pace.Open(rate, Math.max(1_024, plan.pace().inFlight()));
        long calls = plan.count() + plan.warmupCount();
        CheckedCalls checked = session.createPools(calls, calls);
        long every = Math.max(1, Math.round(rate / FOLLOWED_PER_SECOND));
        AtomicLong next = new AtomicLong();
        session.warmUp(Steps.of("allocate", ticket -> allocate(checked, next, ticket, List.of(), every)));
        List<String> owners = owners(session, checked); // Read after the warm-up: a new cluster still moves leaders.
        List<VisibilityWatch> watches = watches(session, owners);
        Job job = Steps.of("allocate", ticket -> allocate(checked, next, ticket, watches, every));
        session.measure("sync", job, pace, new Bounds(plan.duration(), plan.count(), plan.drain()));
        session.watching().step("wait for the last writes to become visible");
        for (VisibilityWatch watch : watches) {
            watch.finish();
            session.report().add(watch.row());
            if (watch.skipped() > 0) {
                session.report()
                        .note(watch.node().name() + ": " + watch.skipped()
                                + " writes were not sampled, because too many samples were in flight.");
            }
        }
        if (!owners(session, checked).equals(owners)) {
            session.report()
                    .note("A segment leader changed. Later writes count as missing on the old and the new leader.");
        }
    }

    private static List<VisibilityWatch> watches(Session session, List<String> owners) {
        return session.fleet().nodes().stream()
                .map(node -> new VisibilityWatch(node, session.fleet().calls(node), owned(node, owners)))
                .toList();
    }

    /** Returns the node id of each pool's current segment leader. */
    private static List<String> owners(Session session, CheckedCalls checked) {
        return IntStream.range(0, checked.pools())
                .mapToObj(pool -> session.pools().owner(checked.book(pool)))
                .toList();
    }

    /** Returns for each pool whether the node leads its segment. */
    private static boolean[] owned(FleetNode node, List<String> owners) {
        boolean[] owns = new boolean[owners.size()];
        for (int i = 0; i < owns.length; i++) {
            owns[i] = owners.get(i).equals(node.id());
        }
        return owns;
    }

    private static void allocate(
            CheckedCalls checked, AtomicLong next, Job.Ticket ticket, List<VisibilityWatch> watches, long every) {
        long number = next.getAndIncrement();
        int pool = (int) (number % checked.pools());
        int subscriber = (int) (number / checked.pools());
        checked.allocate(pool, subscriber, 0, ticket, 0, answer -> {
            if (number % every == 0) {
                long now = System.nanoTime();
                watches.forEach(watch -> watch.follow(checked.book(pool), pool, subscriber, answer.getToken(), now));
            }
        });
    }
}
