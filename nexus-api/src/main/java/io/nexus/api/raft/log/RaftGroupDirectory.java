package io.nexus.api.raft.log;

import io.nexus.api.common.DurableFile;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the groups of one cluster keep their logs on this node: a directory for each, named by Ratis. */
public record RaftGroupDirectory(Path root, UUID clusterId) {
    private static final Logger LOG = LoggerFactory.getLogger(RaftGroupDirectory.class);
    private static final String MEMBERS = "raft-meta.conf";
    /** Stays when the first entries are taken back. Ratis' own sign for "none" is -1, which it does not read. */
    private static final long BEFORE_ALL = -2;

    /** Repairs the log in a group's directory before Ratis opens it. */
    @FunctionalInterface
    public interface LogRepair {
        void repair(Path group) throws IOException;
    }

    public Path of(RaftGroupId group) {
        return root.resolve(group.getUuid().toString());
    }

    /**
     * Makes the directory ready for Ratis, which would start whatever lies here, or silently leave it out, and which
     * cannot open a log that a crash left in mid-purge. Groups of incarnations that their streams left are deleted: they
     * must not even vote any more.
     *
     * @param incarnations the newest one known of each segment
     */
    public void prepare(LogRepair repair, IntUnaryOperator incarnations) throws IOException {
        Files.createDirectories(root);
        try (Stream<Path> entries = Files.list(root)) {
            List<Path> groups = entries.toList();
            for (Path entry : groups) {
                if (!isGroupOfCluster(entry.getFileName().toString())) {
                    throw new IOException(entry + " is not a group of cluster " + clusterId
                            + ": the data directory belongs to another cluster or was tampered with");
                }
            }
            for (Path entry : groups) {
                RaftGroupId group = id(entry);
                if (GroupIds.incarnation(group) < newest(GroupIds.segment(group), incarnations)) {
                    LOG.atWarn().addKeyValue("group", entry).log("deleting the group of an incarnation that is over");
                    delete(entry);
                } else {
                    requireVote(entry);
                    repair.repair(entry);
                }
            }
        }
    }

    /**
     * Writes the founding members where Ratis looks for them when it starts. Does nothing if they are there, or if Ratis
     * wrote those of its log.
     */
    public void keepMembers(RaftGroup group) throws IOException {
        Path file = RaftMeta.in(of(group.getGroupId())).resolveSibling(MEMBERS);
        if (!Files.exists(file)) {
            RaftConfigurationProto members = RaftConfigurationProto.newBuilder()
                    .addAllPeers(ProtoUtils.toRaftPeerProtos(group.getPeers()))
                    .build();
            LogEntryProto first = LogEntryProto.newBuilder()
                    .setIndex(BEFORE_ALL)
                    .setConfigurationEntry(members)
                    .build();
            DurableFile.replace(file, first.toByteArray());
        }
    }

    /** A member that forgot its vote could give a second one in the same term: two owners at once. */
    private static void requireVote(Path group) throws IOException {
        Path file = RaftMeta.in(group);
        if (Files.exists(file) && RaftMeta.read(file) == null) {
            throw new IOException("the term and vote of segment " + GroupIds.segment(id(group)) + " are lost (" + file
                    + " is damaged or empty; a full disk or a broken one does that): this node must not vote again. Empty its"
                    + " data directory and start it: the cluster takes it in anew");
        }
    }

    private int newest(int segment, IntUnaryOperator incarnations) throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            int onDisk = entries.map(RaftGroupDirectory::id)
                    .filter(group -> GroupIds.segment(group) == segment)
                    .mapToInt(GroupIds::incarnation)
                    .max()
                    .orElse(1);
            return Math.max(onDisk, incarnations.applyAsInt(segment));
        }
    }

    private static RaftGroupId id(Path entry) {
        return RaftGroupId.valueOf(UUID.fromString(entry.getFileName().toString()));
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private boolean isGroupOfCluster(String name) {
        try {
            return GroupIds.belongs(clusterId, RaftGroupId.valueOf(UUID.fromString(name)));
        } catch (IllegalArgumentException notAnId) {
            return false;
        }
    }
}
