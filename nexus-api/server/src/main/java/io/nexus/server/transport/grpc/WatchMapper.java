package io.nexus.server.transport.grpc;

import io.nexus.api.v1.AddressConflict;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.Changes;
import io.nexus.api.v1.Entries;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.Progress;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.SnapshotEnd;
import io.nexus.api.v1.Threshold;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.server.watch.WatchChange;
import io.nexus.server.watch.WatchEvent;
import io.nexus.server.watch.Watched;
import io.nexus.server.watch.Watches;
import io.nexus.statemachine.model.AddressConflict.Party;

/** Converts between the messages of {@code nexus.v1.WatchService} and watch events. Stateless. */
final class WatchMapper {
    private WatchMapper() {}

    static Watches.Request request(WatchRequest request) {
        return new Watches.Request(
                request.getPoolsList(),
                request.getSubscribersList(),
                request.getPrefixesList(),
                request.getResumeToken(),
                request.getSnapshot(),
                request.getGatewayId());
    }

    static WatchResponse response(WatchEvent event, String token) {
        WatchResponse.Builder response = WatchResponse.newBuilder().setResumeToken(token);
        if (event instanceof WatchEvent.Snapshot snapshot) {
            Entries.Builder entries = Entries.newBuilder();
            snapshot.entries().forEach(entry -> entries.addEntries(keyValue(entry)));
            response.setSnapshot(entries);
        } else if (event instanceof WatchEvent.SnapshotEnd) {
            response.setSnapshotEnd(SnapshotEnd.getDefaultInstance());
        } else if (event instanceof WatchEvent.Changes changes) {
            Changes.Builder list = Changes.newBuilder();
            changes.changes().forEach(change -> list.addChanges(change(change)));
            response.setChanges(list);
        } else if (event instanceof WatchEvent.Progress progress) {
            response.setProgress(Progress.newBuilder().setStalenessMs(progress.stalenessMillis()));
        } else if (event instanceof WatchEvent.Resync resync) {
            response.setResync(Resync.newBuilder()
                    .setReason(reason(resync.cause()))
                    .setMessage(resync.message())
                    .setSnapshotFollows(resync.snapshotFollows()));
        }
        return response.build();
    }

    private static Resync.Reason reason(WatchEvent.Cause cause) {
        return switch (cause) {
            case TOO_OLD -> Resync.Reason.TOO_OLD;
            case LOST_BRANCH -> Resync.Reason.LOST_BRANCH;
            case REPLACED -> Resync.Reason.REPLACED;
            case NODE_BEHIND -> Resync.Reason.NODE_BEHIND;
            case OTHER_FILTER -> Resync.Reason.OTHER_FILTER;
            case OTHER_CLUSTER -> Resync.Reason.OTHER_CLUSTER;
        };
    }

    private static Change change(WatchChange change) {
        Change.Builder out = Change.newBuilder();
        Watched after = change.after();
        Watched before = change.before();
        if (before != null) {
            out.setPrevious(keyValue(before));
        }
        return after != null
                ? out.setType(Change.Type.PUT).setEntry(keyValue(after)).build()
                : out.setType(Change.Type.DELETE)
                        .setEntry(KeyValue.newBuilder().setKey(change.key()).setInstance(change.instance()))
                        .build();
    }

    private static AddressConflict.Party party(Party party) {
        return AddressConflict.Party.newBuilder()
                .setSubscriberId(party.subscriber())
                .setBng(party.bng())
                .setSessionId(party.sessionId())
                .build();
    }

    private static KeyValue keyValue(Watched value) {
        KeyValue.Builder out = KeyValue.newBuilder().setKey(value.key()).setInstance(value.instance());
        if (value instanceof Watched.Allocated held) {
            out.setAllocation(ProtoMapper.allocation(held.view()));
            held.conflicts()
                    .forEach(conflict -> out.addConflictsBuilder()
                            .setHolder(party(conflict.holder()))
                            .setReporter(party(conflict.reporter())));
        } else if (value instanceof Watched.PoolConfig configured) {
            out.setPool(Pool.newBuilder()
                    .setSpec(PoolSpecMapper.message(configured.pool().spec()))
                    .setInstance(configured.pool().instance())
                    .setSegment(configured.pool().segment()));
        } else if (value instanceof Watched.PoolThreshold threshold) {
            out.setThreshold(Threshold.newBuilder()
                    .setCrossed(threshold.crossed())
                    .setAllocated(threshold.allocated())
                    .setSize(threshold.size()));
        } else if (value instanceof Watched.PoolGroup grouped) {
            out.setGroup(CatalogueMapper.group(grouped.group()));
        } else if (value instanceof Watched.BoundBlock block) {
            out.setJson(block.json().toString());
        } else if (value instanceof Watched.Json plain) {
            out.setJson(plain.json().toString());
        }
        return out.build();
    }
}
