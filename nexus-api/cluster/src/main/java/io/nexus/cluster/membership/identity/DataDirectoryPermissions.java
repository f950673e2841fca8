package io.nexus.cluster.membership.identity;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes other users' permissions from an existing data directory, which an earlier release, a copy or a Kubernetes
 * volume's {@code fsGroup} may have given them. The operator may have chosen a directory that has other uses too, so
 * only the node's own entries are changed in every case.
 */
final class DataDirectoryPermissions {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryPermissions.class);

    /** The entries that a node writes, with their temporary files and corrupt copies. */
    private static final Pattern NODE_ENTRY = Pattern.compile("(node\\.json|node\\.lock|marks|raft|store|records"
            + "|removals|usage|events|recovery|audit|native|join|former-member|verify-tables|confirm-address-change)"
            + "(\\.new|\\.corrupt-\\d+)?");

    private static final int STICKY_BIT = 0x200;

    private DataDirectoryPermissions() {}

    /** Warns about what it may not change, because a node must also start on a volume that root owns. */
    static void restrict(DataDirectory directory) throws IOException {
        List<Path> entries;
        try (Stream<Path> listing = Files.list(directory.root())) {
            entries = listing.filter(entry -> !entry.endsWith("lost+found")).toList();
        }
        List<Path> own = entries.stream()
                .filter(entry ->
                        NODE_ENTRY.matcher(String.valueOf(entry.getFileName())).matches())
                .toList();
        if (own.size() == entries.size() && !isHomeOrTemporary(directory.root())) {
            PrivateFiles.restrict(directory.root()); // If that is refused, the modes of the entries protect the data.
        }
        // These may be links to another disk. The target of any other link, such as /var/log, may be shared.
        List<Path> stores = List.of(directory.raft(), directory.store(), directory.records());
        List<Path> refused = new ArrayList<>();
        for (Path entry : own) {
            boolean isStore = stores.contains(entry) && Files.isDirectory(entry);
            refused.addAll(PrivateFiles.restrictTree(isStore ? entry.toRealPath() : entry));
        }
        if (!refused.isEmpty()) {
            LOG.warn(
                    "Other users may be able to read {} and {} other paths in the data directory, because this node"
                            + " cannot change their modes. Make the node's user their owner.",
                    refused.get(0),
                    refused.size() - 1);
        }
    }

    /** Such a directory has other uses even while it is empty. The sticky bit marks directories like /tmp. */
    private static boolean isHomeOrTemporary(Path directory) throws IOException {
        Path home = Path.of(System.getProperty("user.home"));
        return ((int) Files.getAttribute(directory, "unix:mode") & STICKY_BIT) != 0
                || (Files.isDirectory(home) && Files.isSameFile(home, directory));
    }
}
