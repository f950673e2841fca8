package io.nexus.cli.transfer;

import com.google.protobuf.Message;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.statemachine.model.SplitMarks;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Takes the steps with which version 0.5.0 began a split, so that a test can stop after any of them. */
final class ReleasedSplit {
    final PoolSplit plan;
    private final NexusClient client;
    private final Path receipts;
    private final SplitCompletion run;

    /** Plans one piece for each range. The pool must be the only member of {@code group}. */
    ReleasedSplit(NexusClient client, Path receipts, String id, String group, String... ranges) {
        ImportPoolReader reader = new ImportPoolReader(client);
        PoolSpec source = reader.pool(id).getSpec();
        ImportMark mark = Objects.requireNonNull(ImportMark.of(source));
        List<PoolSpec> pieces = new ArrayList<>();
        for (String range : ranges) {
            pieces.add(mark.on(source.toBuilder()
                    .setId(id + "-" + (pieces.size() + 1))
                    .setRange(range)
                    .clearExclusions()
                    .clearOnRequest()
                    .build()));
        }
        List<String> ids = pieces.stream().map(PoolSpec::getId).toList();
        List<Allocation> allocations = new ArrayList<>();
        reader.forEachAllocation(id, allocations::add);
        this.client = client;
        this.receipts = receipts;
        plan = new PoolSplit(
                source,
                pieces,
                List.of(group(group, List.of(id))),
                List.of(group(id, ids), group(group, ids)),
                new PoolRows(allocations, reader.reservations(id)),
                "split of " + id);
        run = new SplitCompletion(client, plan, new ImportReceipts(receipts));
    }

    private static Group group(String id, List<String> pools) {
        return Group.newBuilder().setId(id).addAllPools(pools).build();
    }

    void writeJournal(boolean isStarted) throws IOException {
        Path file = new InterruptedSplit(client, receipts).journal().file();
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
            out.writeLong(SplitJournal.MAGIC);
            for (List<? extends Message> list : List.of(
                    List.of(plan.source()),
                    plan.pieces(),
                    plan.groupsBefore(),
                    plan.groupsAfter(),
                    plan.rows().allocations(),
                    plan.rows().reservations())) {
                out.writeInt(list.size());
                for (Message message : list) {
                    message.writeDelimitedTo(out);
                }
            }
            out.writeUTF(plan.id());
            out.writeBoolean(isStarted);
        }
    }

    /** Creates the marker and closes the source. */
    void start() {
        PoolSpec source = plan.source();
        run.create(PoolSpec.newBuilder()
                .setId(SplitMarks.MARKER)
                .setSpace(SplitMarks.MARKER)
                .setCidr("192.0.2.0/30")
                .setDraining(true)
                .putMetadata(SplitCompletion.SPLIT_KEY, plan.id())
                .putMetadata(SplitMarks.POOL_KEY, source.getId())
                .putMetadata(SplitMarks.SPACE_KEY, source.getSpace())
                .putMetadata(SplitMarks.RANGE_KEY, source.getRange())
                .build());
        new PoolUpdate(source, SplitCompletion.draining(source)).apply(client, SplitMarks.REQUEST_ID_PREFIX);
    }

    void emptySource() {
        for (Allocation held : plan.rows().allocations()) {
            client.release(ReleaseRequest.newBuilder()
                            .setPoolId(held.getPoolId())
                            .setSubscriberId(held.getSubscriberId())
                            .setIaid(held.getIaid())
                            .setIp(held.getIp())
                            .setGeneration(held.getGeneration())
                            .setUnusedSince(held.getLastRenewed())
                            .build())
                    .join();
        }
    }

    void deleteSource() {
        run.deleteSource();
    }

    void createPiece(int index) {
        run.create(SplitCompletion.closed(plan.pieces().get(index)));
    }
}
