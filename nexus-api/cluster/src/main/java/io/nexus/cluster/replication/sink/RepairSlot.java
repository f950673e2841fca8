package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.v1.RepairRequest;
import io.nexus.crdt.Effect;
import io.nexus.statemachine.storage.DigestMismatchException;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the repair of one read replica, which has at most one at a time. Writer thread only. */
final class RepairSlot {
    private static final Logger LOG = LoggerFactory.getLogger(RepairSlot.class);

    private final int stream;
    private final SegmentStore store;
    private final FollowContext context;
    private final SegmentRepair.Events events;
    private @Nullable SegmentRepair repair;

    RepairSlot(int stream, SegmentStore store, FollowContext context, SegmentRepair.Events events) {
        this.stream = stream;
        this.store = store;
        this.context = context;
        this.events = events;
    }

    /** Starts a repair and abandons the previous one. Returns false if the peer has left the cluster. */
    boolean start(Effect.StartRepair start) {
        abandon();
        Channel channel = context.peers().bulk(start.peer());
        if (channel == null) {
            return false;
        }
        RepairRequest firstRequest = RepairRequest.newBuilder()
                .setClusterId(context.clusterId().get())
                .setFrom(context.peers().selfId())
                .setStream(stream)
                .build();
        SegmentRepair started = new SegmentRepair(start.session(), store, channel, firstRequest, context, events);
        repair = started;
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("peer", start.peer())
                .log("Repair started");
        context.repairs().execute(started);
        return true;
    }

    void proceed() {
        if (repair != null) {
            repair.proceed();
        }
    }

    /**
     * Applies the corrections and schedules a verification of the rows. Returns false, with nothing changed, if the
     * store rejects them.
     */
    boolean correct(Effect.Correct correct) {
        SegmentRepair current = repair;
        Recount recount = current == null ? null : current.localRecount();
        if (current == null || recount == null) {
            return false;
        }
        try {
            store.correct(recount, correct.position(), correct.changes());
        } catch (DigestMismatchException | IllegalArgumentException e) {
            LOG.atWarn()
                    .addKeyValue("stream", stream)
                    .setCause(e)
                    .log("The store rejected the corrections of a repair");
            return false;
        }
        context.metrics().repaired(correct.changes().size());
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("rows", correct.changes().size())
                .addKeyValue("seq", correct.position().seq())
                .log("Repair corrected rows");
        context.repairs().execute(() -> current.verify(correct.position()));
        return true;
    }

    void abandon() {
        if (repair != null) {
            repair.abandon();
            repair = null;
        }
    }
}
