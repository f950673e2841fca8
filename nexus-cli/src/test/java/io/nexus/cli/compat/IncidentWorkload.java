package io.nexus.cli.compat;

import static org.awaitility.Awaitility.await;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.RowKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Fills {@link IncidentFiles} with a step of the log's time, a collision, a pool that waits for lost leases,
 * and a queued BNG restart.
 * {@link #main} runs in its own JVM, because its embedded node needs a shifted clock.
 */
final class IncidentWorkload {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Caller caller;
    private final NodeInternals internals;

    private IncidentWorkload(EmbeddedNode node) {
        this.caller = node.caller();
        this.internals = node.internals();
    }

    /** Writes the leases that the incidents affect. */
    static void prepare(Caller caller) throws IOException, InterruptedException {
        Workload.write(caller, """
                nexus pool create stepped --cidr 100.64.0.0/29 --all-addresses TERMS
                nexus pool create collided --cidr 100.65.0.0/29 --all-addresses --policy lowest --hold 0 --history 0
                nexus pool create restarted --cidr 100.66.0.0/29 --all-addresses --ttl LIFETIME TERMS
                nexus isp set dial --realm dial.example --pool restarted
                POST /allocate {"subscriber_id":"sam","pool_id":"stepped","ttl_seconds":86400}
                """);
        for (int number = 1; number <= 4; number++) {
            BngLine line = new BngLine("user" + number + "@dial.example", number < 4 ? 1 : 2, number);
            caller.require(line.login("A" + number));
            caller.require(line.report("Start", "A" + number));
        }
    }

    /** Takes the directory of the files, whose node ran {@link #prepare} more than seven days ago. */
    public static void main(String[] args) throws Exception {
        IncidentFiles files = new IncidentFiles(Path.of(args[0]));
        try (EmbeddedNode node = EmbeddedNode.single(files.data())) {
            IncidentWorkload workload = new IncidentWorkload(node);
            node.awaitUnconfirmedClock();
            node.confirmClock();
            workload.collide();
            workload.awaitLostLeases();
            workload.queueRestart();
        }
    }

    /**
     * Acts as a disk that returns after a recovery with ann's allocation, whose address bob now holds. The pool has no history,
     * which would show that ann has released it.
     */
    private void collide() throws IOException, InterruptedException {
        PoolEntry pool = internals.pools().byId("collided");
        caller.require("nexus allocate ann --pool collided");
        Orphan lost =
                new Orphan(pool.instance(), 0, internals.row(pool.segment(), RowKeys.allocation(pool.instance(), 0)));
        caller.require("nexus release ann --pool collided");
        caller.require("nexus allocate bob --pool collided");
        internals.submit(pool.segment(), new Command.AdoptOrphans(0, List.of(lost), false));
    }

    /** Lets the only BNG of a learning pool release its only lease. The pool then waits until the BNG's lost leases have expired. */
    private void awaitLostLeases() throws IOException, InterruptedException {
        Workload.write(caller, """
                nexus pool create outlasting --cidr 100.67.0.0/29 --all-addresses --ttl LIFETIME TERMS
                POST /allocate {"subscriber_id":"tia","pool_id":"outlasting","gateway_id":"east"}
                nexus pool learn outlasting
                POST /renew {"subscriber_id":"tia","pool_id":"outlasting","gateway_id":"east"}
                POST /release {"subscriber_id":"tia","pool_id":"outlasting","gateway_id":"east"}
                """);
        PoolEntry pool = internals.pools().byId("outlasting");
        byte[] key = RowKeys.learning(pool.instance());
        await().atMost(TIMEOUT).until(() -> {
            // A pool notices the release only with a log entry of a later second.
            internals.submit(pool.segment(), new Command.Tick());
            return LearningRow.decode(internals.row(pool.segment(), key)).loss().leasesEndMillis() != 0;
        });
    }

    /** Queues a restart, as a node does for a BNG with thousands of leases. Two leases of bng-1 stay in the queue. */
    private void queueRestart() throws InterruptedException {
        PoolEntry pool = internals.pools().byId("restarted");
        Bng bng = internals.pools().bngsIn(pool.instance()).stream()
                .map(row -> row.bng())
                .filter(each -> each.name().equals("bng-1"))
                .findFirst()
                .orElseThrow();
        internals.stopExpiry();
        EndBngSessions restart =
                new EndBngSessions(pool.instance(), bng, false, System.currentTimeMillis(), 0, 0, false);
        internals.submit(pool.segment(), new ExpiryCommand.QueueRestart(restart, 1));
    }
}
