package io.nexus.cli.profile;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.ApiKeys;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Parses one profile. An error names the file, the line and the key, and never contains an API key. */
final class ProfileParser {
    private static final List<String> KEYS = List.of(
            Profile.SERVERS, Profile.TLS_CA, Profile.TLS_CRL, Profile.TLS_CERT, Profile.TLS_KEY, Profile.API_KEY);

    private final Path file;
    private final Map<String, Node> values = new HashMap<>();

    ProfileParser(Path file) {
        this.file = file;
    }

    Profile parse() {
        compose(SecretFiles.read(file, "profile")).filter(root -> !isNull(root)).ifPresent(this::readKeys);
        return new Profile(
                servers(),
                path(Profile.TLS_CA),
                path(Profile.TLS_CRL),
                path(Profile.TLS_CERT),
                path(Profile.TLS_KEY),
                text(Profile.API_KEY));
    }

    private Optional<Node> compose(String text) {
        try {
            return new Compose(LoadSettings.builder().setUseMarks(true).build()).composeString(text);
        } catch (MarkedYamlEngineException e) {
            throw error(e.getProblemMark(), "not valid YAML: " + e.getProblem());
        } catch (YamlEngineException | NumberFormatException | StackOverflowError e) {
            throw error(Optional.empty(), "not valid YAML");
        }
    }

    private void readKeys(Node root) {
        if (!(root instanceof MappingNode mapping)) {
            throw error(root.getStartMark(), "expected a profile with the keys " + String.join(", ", KEYS));
        }
        for (NodeTuple entry : mapping.getValue()) {
            Node name = entry.getKeyNode();
            String key = name instanceof ScalarNode scalar ? scalar.getValue() : "?";
            if (!KEYS.contains(key)) {
                throw error(name.getStartMark(), key + ": unknown key; expected one of " + String.join(", ", KEYS));
            }
            if (values.put(key, entry.getValueNode()) != null) {
                throw error(name.getStartMark(), key + ": duplicate key; remove one of the two");
            }
        }
        values.values().removeIf(ProfileParser::isNull);
    }

    private List<String> servers() {
        Node node = values.get(Profile.SERVERS);
        if (node == null) {
            return List.of();
        }
        if (!(node instanceof SequenceNode list)) {
            throw error(node.getStartMark(), Profile.SERVERS + ": expected a list such as [n1:9000, n2:9000]");
        }
        List<String> servers = new ArrayList<>();
        for (Node server : list.getValue()) {
            try {
                servers.add(ServerAddress.parse(text(Profile.SERVERS, server)).toString());
            } catch (IllegalArgumentException e) {
                throw error(server.getStartMark(), Profile.SERVERS + ": " + e.getMessage());
            }
        }
        return servers;
    }

    private @Nullable Path path(String key) {
        Node node = values.get(key);
        try {
            return node == null ? null : file.toAbsolutePath().resolveSibling(text(key, node));
        } catch (InvalidPathException e) {
            throw error(Optional.empty(), key + ": not a file name: " + e.getReason());
        }
    }

    private @Nullable String text(String key) {
        Node node = values.get(key);
        return node == null ? null : text(key, node);
    }

    private String text(String key, Node node) {
        if (node instanceof ScalarNode scalar && !scalar.getValue().isBlank()) {
            return scalar.getValue().strip();
        }
        throw error(node.getStartMark(), key + ": expected a string that is not empty");
    }

    private static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private CommandException error(Optional<Mark> mark, String message) {
        String line = mark.map(position -> ":" + (position.getLine() + 1)).orElse("");
        return new CommandException(ExitCode.USAGE, ApiKeys.redact(file + line + ": " + message));
    }
}
