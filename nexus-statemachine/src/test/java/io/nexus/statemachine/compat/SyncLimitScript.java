package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.SILENCE_SECONDS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.LearningRow;
import java.util.List;

/** Reaches the limits that bound the work of one call of a BNG that synchronizes, and the number of such BNGs. */
final class SyncLimitScript {
    /** A batch visits 2,048 units, so a sweep of this many continues in the next call. */
    private static final int LEASES = 2_100;

    private final CommandScript script;

    SyncLimitScript(CommandScript script) {
        this.script = script;
    }

    /**
     * The first call and an empty table each stop in the middle of a large pool. The next call has to continue there, and to
     * begin the later pool at its first unit, which is below the position of the cursor.
     */
    void runLongSweep() {
        ScenarioPool earlier = openPool(1, "10.0.0.48/29");
        ScenarioPool large = openPool(2, "10.1.0.0/20");
        ScenarioPool later = openPool(3, "10.0.0.48/29");
        large.setLimits(SILENCE_SECONDS, 0);
        earlier.renewingSession().allocate();
        later.renewingSession().allocate();
        allocate(large, LEASES, ClaimCommand.Caller.PLAIN);
        SyncingBng bng = new SyncingBng(large, "bng-1");
        bng.furtherPools = List.of(later.instance(), earlier.instance());
        bng.call();
        bng.beginTable();
        later.expireAfter(TTL_SECONDS);
        bng.finishTable();
        bng.call();
    }

    /** One more claim is in question than a response can ask about, and a listing has one more unit than a step scans. */
    void runManyOpenClaims() {
        ScenarioPool pool = openPool(1, "10.1.0.0/22");
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        bng.call();
        allocate(pool, SyncCommand.ASKED_MAX + 1, ClaimCommand.Caller.of(0, true, HighestLevels.CLUSTER));
        Listing listing = new Listing(pool);
        listing.begin();
        listing.apply(Action.SCAN);
        script.acceptMany(
                SyncCommand.ASKED_MAX + 1, i -> new ClaimCommand.Disconnect(pool.instance(), subscriber(i), 0));
        bng.call();
    }

    /** A tenant has as many BNGs as it may have. Those BNGs and another tenant can still call. */
    void runBngLimit() {
        script.acceptMany(LearningRow.BNGS_MAX, i -> call("b" + i, 0));
        script.apply(call("further", 0));
        script.accept(call("b0", 0));
        script.accept(call("further", 1));
    }

    private ScenarioPool openPool(int instance, String addresses) {
        return new ScenarioPool(script, instance, ScenarioPool.spec(addresses, TTL_SECONDS));
    }

    private void allocate(ScenarioPool pool, int count, ClaimCommand.Caller caller) {
        Attachment at = new Attachment("bng-1", "");
        script.acceptMany(
                count,
                i -> new ClaimCommand.Call(
                        new Command.Allocate(pool.instance(), subscriber(i), new byte[0], null, null, 0, at), caller));
    }

    private static Identity subscriber(int number) {
        return Identity.of("u" + number);
    }

    private static Command call(String gateway, long tenant) {
        return new SyncCommand.Call(gateway, tenant, 1, List.of(), null, HighestLevels.SYNC);
    }
}
