package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;

/** Stores the rejections that only BNGs on the API get. Needs feature level 4. */
record ClaimRejections(CommandScript script) {
    private static final int POOL = 1;
    private static final Identity ANN = Identity.of("ann");

    void run() {
        script.accept(
                new Command.OpenPool(new PoolEntry(PoolSpecs.pool("p", "10.0.0.0/28"), POOL, SegmentWorkload.SEGMENT)));
        script.accept(new ClaimCommand.Call(allocate(ANN, "bng-1"), ClaimCommand.Caller.PLAIN));
        script.accept(allocate(ANN, "bng-2"));
        script.reject(new Command.Renew(POOL, ANN, 0, 0, new Attachment("bng-1", "")));
        script.accept(new ClaimCommand.Disconnect(POOL, ANN, 0));
        script.reject(new Command.Renew(POOL, ANN, 0, 0, Attachment.NONE));

        script.accept(new Command.ReleaseGateway(POOL, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED));
        script.accept(new Command.ReleaseGateway(POOL, "bng-2", 0, Command.ReleaseGateway.UNDIVIDED));
        script.accept(allocate(Identity.of("bob"), ""));
        script.reject(new Reclaim(allocate(ANN, "bng-2"), 0, script.nowMillis() / 1_000));
        redialOnARestoredPermanentAddress();
    }

    private void redialOnARestoredPermanentAddress() {
        ScenarioPool pool = new ScenarioPool(script, POOL + 1, ScenarioPool.spec("10.0.0.48/29", 0));
        pool.setLimits(ScenarioPool.SILENCE_SECONDS, 0);
        ApiSession holder = pool.renewingSession().allocate();
        pool.loseWrites();
        RadiusSession other = pool.radiusSession().ofOtherUser();
        other.bng = RadiusSession.BNG_2;
        other.set(LineComponent.MAC, 2);
        other.update();
        pool.endLearning();
        script.reject(new Command.Allocate(
                pool.instance(), holder.holder, new byte[0], null, null, 0, new Attachment(holder.gateway, "")));
    }

    private static Command.Allocate allocate(Identity holder, String bng) {
        return new Command.Allocate(
                POOL, holder, new byte[0], PoolSpecs.prefix("10.0.0.5"), null, 180, new Attachment(bng, ""));
    }
}
