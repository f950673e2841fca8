package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.Job.Ticket;
import io.nexus.cli.bench.verify.PoolLedger;
import java.util.List;

/** Offers verified calls to jobs outside this package. Subscriber numbers are striped over the pools. Thread-safe. */
public final class StripedCalls {
    private static final int BNGS = 20;

    private final CheckedCalls calls;

    /**
     * @param ledgers the ledgers of the pools, which must all have room for the same number of subscribers
     */
    public StripedCalls(List<PoolLedger> ledgers, Fleet.Target target) {
        this.calls = new CheckedCalls(ledgers, target, subscriber -> "bng-" + subscriber % BNGS);
    }

    /** Allocates for a subscriber that has no other call in flight. */
    public void allocate(int subscriber, Ticket ticket) {
        calls.allocate(subscriber % calls.pools(), subscriber / calls.pools(), 0, ticket, 0);
    }

    /** Fails without a call if the subscriber's allocation failed, because the correct response is then unknown. */
    public void lookup(int subscriber, Ticket ticket) {
        int pool = subscriber % calls.pools();
        int number = subscriber / calls.pools();
        if (calls.ledger(pool).holds(number)) {
            calls.lookup(pool, number, ticket, 0);
        } else {
            ticket.failed(0, "HOLDS_NOTHING");
        }
    }
}
