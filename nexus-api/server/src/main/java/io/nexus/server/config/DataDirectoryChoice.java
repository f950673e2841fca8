package io.nexus.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses between the configured data directory and the state directory of a systemd unit.
 *
 * <p>The unit of the first release forced the data into the state directory, whatever the file said, and a unit written
 * by an operator may have a state directory that the node never used. In both cases the directory that holds a node
 * wins, because a node that starts in an empty directory could bootstrap a new cluster and allocate addresses twice.
 */
final class DataDirectoryChoice {
    /** The variable that systemd sets for {@code StateDirectory=}: one or more paths, separated by colons. */
    static final String STATE_DIRECTORY_ENV = "STATE_DIRECTORY";

    private static final Path BUILT_IN_DEFAULT = Path.of(ConfigKey.DATA_DIR.defaultText());

    /** The entries that show that a directory belongs to a node, or to one that is about to join. */
    private static final List<String> NODE_ENTRIES = List.of("node.json", "join", "raft", "store");

    private final Path configured;
    private final Path state;

    /**
     * @param configured the file's value or the built-in default
     * @param stateDirectories the value of {@value #STATE_DIRECTORY_ENV}
     */
    DataDirectoryChoice(Path configured, String stateDirectories) {
        this.configured = configured;
        this.state = Path.of(stateDirectories.split(":", -1)[0]);
    }

    /** Returns the directory to use, and adds what the operator must know to the lists. Blocks on disk. */
    Path choose(List<String> errors, List<String> warnings) {
        if (isSameDirectory()) {
            return configured;
        }
        String key = ConfigKey.DATA_DIR.path();
        if (holdsNode(configured)) {
            if (holdsNode(state)) {
                errors.add(key + ": both " + configured.toAbsolutePath().normalize()
                        + " and the unit's state directory " + state + " hold a node's data. Set "
                        + ConfigKey.DATA_DIR.env() + " to the one in use, or move the other away. A unit that set "
                        + ConfigKey.DATA_DIR.env() + "=" + state + " has used the state directory.");
            }
            return configured;
        }
        // A copy of conf/nexus.yaml spells out the default, which is not a choice of the operator.
        if (configured.normalize().equals(BUILT_IN_DEFAULT.normalize())) {
            return state;
        }
        if (holdsNode(state)) {
            warnings.add(key + " is " + configured + ", which holds no data, so the node keeps using its data in "
                    + state + ". Remove " + key + " from the file, or stop the node and move the data.");
            return state;
        }
        if (!isWritable(configured)) {
            errors.add(key + ": the node cannot write to " + configured + ". Create it for the service's user and list"
                    + " it in the unit's ReadWritePaths=, or remove " + key + " from the file to use " + state + ".");
        }
        return configured;
    }

    private boolean isSameDirectory() {
        try {
            return Files.isSameFile(configured, state);
        } catch (IOException missing) {
            return false;
        }
    }

    private static boolean holdsNode(Path directory) {
        return NODE_ENTRIES.stream().map(directory::resolve).anyMatch(Files::exists);
    }

    /** Returns whether the directory is writable, or can be created. */
    private static boolean isWritable(Path directory) {
        return Stream.iterate(directory.toAbsolutePath(), path -> path != null, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .filter(path -> Files.isDirectory(path) && Files.isWritable(path))
                .isPresent();
    }
}
