package io.nexus.cluster.raft.log;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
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
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory that holds this node's Raft logs. Ratis keeps one subdirectory in it for each Raft group. */
public record RaftGroupDirectory(Path root, UUID clusterId) {
    private static final Logger LOG = LoggerFactory.getLogger(RaftGroupDirectory.class);
    private static final String CONFIGURATION_FILE = "raft-meta.conf";
    private static final String REPLACE_NODE =
            "Check the disk. This node must not vote again without that file. Empty its"
                    + " data directory and start it, and it will join the cluster as a new node. If it has the only replica of any"
                    + " segment, first read \"Other damaged files\" in docs/operations/troubleshooting.md.";
    /**
     * The log index of the saved initial configuration. It is below every real index, so the configuration survives a
     * truncation of the first entries. It is not -1, which Ratis treats as "no configuration".
     */
    private static final long INITIAL_CONFIGURATION_INDEX = -2;

    /** Repairs the log in a group's directory before Ratis opens it. */
    @FunctionalInterface
    public interface LogRepair {
        void repair(Path directory, RaftGroupId group) throws IOException;
    }

    public Path of(RaftGroupId group) {
        return root.resolve(group.getUuid().toString());
    }

    /**
     * Validates and repairs the directory before Ratis starts. Ratis would start or silently skip whatever it finds
     * there, and cannot open a log after some crashes. Raft groups of superseded incarnations are deleted,
     * because they must not even vote.
     *
     * @param incarnations returns the newest known incarnation of a segment
     */
    public void prepare(LogRepair repair, IntUnaryOperator incarnations) throws IOException {
        PrivateFiles.createDirectories(root);
        try (Stream<Path> entries = Files.list(root)) {
            List<Path> groups = entries.toList();
            for (Path entry : groups) {
                if (!isGroupOfCluster(entry.getFileName().toString())) {
                    throw new IOException(entry + " is not a Raft group of cluster " + clusterId
                            + ". The data directory belongs to another cluster or was modified.");
                }
            }
            for (Path entry : groups) {
                RaftGroupId group = id(entry);
                if (GroupIds.incarnation(group) < newestIncarnation(GroupIds.segment(group), incarnations)) {
                    LOG.atWarn().addKeyValue("group", entry).log("Deleting the Raft group of a superseded incarnation");
                    delete(entry);
                } else {
                    requireVote(entry);
                    repair.repair(entry, group);
                }
            }
        }
    }

    /**
     * Writes the initial configuration where Ratis reads it at startup. Does nothing if the file exists, whether this
     * method or Ratis wrote it.
     */
    public void saveInitialConfiguration(RaftGroup group) throws IOException {
        Path file = configurationFile(group.getGroupId());
        if (!Files.exists(file)) {
            RaftConfigurationProto members = RaftConfigurationProto.newBuilder()
                    .addAllPeers(ProtoUtils.toRaftPeerProtos(group.getPeers()))
                    .build();
            LogEntryProto first = LogEntryProto.newBuilder()
                    .setIndex(INITIAL_CONFIGURATION_INDEX)
                    .setConfigurationEntry(members)
                    .build();
            DurableFile.replace(file, first.toByteArray());
        }
    }

    /** Returns whether the node is the only voter in the last configuration that its replica has applied. */
    public boolean isOnlyVoter(RaftGroupId group, String nodeId) throws IOException {
        Path file = configurationFile(group);
        if (!Files.exists(file)) {
            return false;
        }
        RaftConfigurationProto members;
        try {
            members = LogEntryProto.parseFrom(FileContent.read(file)).getConfigurationEntry();
        } catch (InvalidProtocolBufferException | UnreadableFileException e) {
            throw new IOException(
                    "The Raft configuration of segment " + GroupIds.segment(group) + " is lost: " + file
                            + " is damaged (" + e.getMessage() + "). " + REPLACE_NODE,
                    e);
        }
        return members.getOldPeersCount() == 0
                && members.getPeersCount() == 1
                && members.getPeers(0).getId().toStringUtf8().equals(nodeId);
    }

    private Path configurationFile(RaftGroupId group) {
        return RaftMeta.pathIn(of(group)).resolveSibling(CONFIGURATION_FILE);
    }

    /** Fails if the term and vote are lost. The replica could otherwise vote twice in a term and elect two leaders. */
    private static void requireVote(Path group) throws IOException {
        Path file = RaftMeta.pathIn(group);
        if (Files.exists(file) && RaftMeta.read(file) == null) {
            throw new IOException("The term and vote of segment " + GroupIds.segment(id(group)) + " are lost: " + file
                    + " is damaged or empty, or a read of it fails, which a full or failing disk can cause. "
                    + REPLACE_NODE);
        }
    }

    private int newestIncarnation(int segment, IntUnaryOperator incarnations) throws IOException {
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
