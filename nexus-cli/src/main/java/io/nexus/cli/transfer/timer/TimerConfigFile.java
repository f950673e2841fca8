package io.nexus.cli.transfer.timer;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.timer.TimerConfig.Bng;
import io.nexus.cluster.common.DurationText;
import io.nexus.server.config.YamlDocument;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.model.Ids;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Parses the YAML file that names each BNG and its command. An error names the file, the line and the field. */
public final class TimerConfigFile {
    /** Each BNG has its own process and threads during a run. */
    private static final int BNGS_MAX = 500;

    private static final Duration PERIOD_MIN = Duration.ofSeconds(ListingStep.PERIOD_SECONDS_MIN);
    private static final Duration PERIOD_MAX = Duration.ofSeconds(ListingStep.PERIOD_SECONDS_MAX);
    private static final List<String> FILE_KEYS = List.of("period", "bngs");
    private static final List<String> BNG_KEYS =
            List.of("name", "command", "pools", "space", "command_timeout", "ends_with");
    private static final List<String> REQUIRED_KEYS = List.of("period", "bngs", "name", "command");

    private final YamlDocument yaml;

    private TimerConfigFile(YamlDocument yaml) {
        this.yaml = yaml;
    }

    /** Reads the file, or throws a {@link CommandException} with one line for each error. */
    public static TimerConfig read(Path file) {
        List<String> errors = new ArrayList<>();
        YamlDocument yaml = YamlDocument.read(file, errors);
        return yaml.compose()
                .map(new TimerConfigFile(yaml)::config)
                .filter(config -> errors.isEmpty())
                .orElseThrow(() -> new CommandException(
                        ExitCode.USAGE,
                        errors.isEmpty() ? file + ": is empty; it needs period and bngs" : String.join("\n", errors)));
    }

    private TimerConfig config(Node root) {
        Map<String, Node> fields = fields(root, "", FILE_KEYS);
        Duration period = duration(fields.get("period"), "period", PERIOD_MIN, PERIOD_MAX, "");
        List<Node> entries = list(fields.get("bngs"), "bngs", "a list of BNGs, each beginning with \"- name:\"");
        if (entries.size() > BNGS_MAX) {
            yaml.error(entries.get(BNGS_MAX), "bngs", "the limit is " + BNGS_MAX + " entries");
            return new TimerConfig(period, List.of());
        }
        List<Bng> bngs = new ArrayList<>();
        for (Node entry : entries) {
            String path = "bngs[" + bngs.size() + "]";
            Bng bng = bng(entry, path, period);
            if (!bng.name().isEmpty() && bngs.stream().anyMatch(earlier -> overlap(earlier, bng))) {
                yaml.error(
                        entry,
                        path + ".name",
                        "an earlier entry has this name; give the entries different pools or spaces, because each"
                                + " session table would otherwise end the sessions of the other");
            }
            bngs.add(bng);
        }
        return new TimerConfig(period, List.copyOf(bngs));
    }

    private static boolean overlap(Bng first, Bng second) {
        boolean differInSpace = !first.space().isEmpty()
                && !second.space().isEmpty()
                && !first.space().equals(second.space());
        boolean differInPools = !first.poolIds().isEmpty()
                && !second.poolIds().isEmpty()
                && Collections.disjoint(first.poolIds(), second.poolIds());
        return first.name().equals(second.name()) && !differInSpace && !differInPools;
    }

    private Bng bng(Node entry, String path, Duration period) {
        Map<String, Node> fields = fields(entry, path, BNG_KEYS);
        return new Bng(
                text(fields.get("name"), path + ".name", name -> null),
                list(
                                fields.get("command"),
                                path + ".command",
                                "a list of arguments such as [ssh, bng-1, \"show subscribers\"]")
                        .stream()
                        .map(argument -> text(argument, path + ".command", word -> null))
                        .toList(),
                list(fields.get("pools"), path + ".pools", "a list such as [homes]").stream()
                        .map(pool -> text(pool, path + ".pools", Ids::poolProblem))
                        .toList(),
                text(fields.get("space"), path + ".space", Ids::spaceProblem),
                duration(
                        fields.get("command_timeout"),
                        path + ".command_timeout",
                        Duration.ofSeconds(1),
                        TimerConfig.commandTimeoutMax(period),
                        ", so that the run ends well within the period"),
                text(fields.get("ends_with"), path + ".ends_with", end -> null));
    }

    /** Returns the values of a mapping by their keys, and reports the unknown and the missing keys. */
    private Map<String, Node> fields(Node node, String path, List<String> keys) {
        String prefix = path.isEmpty() ? "" : path + ".";
        Map<String, Node> fields = new HashMap<>();
        for (NodeTuple tuple : yaml.entries(node, path, "the keys " + String.join(", ", keys))) {
            String key = YamlDocument.scalar(tuple.getKeyNode());
            if (keys.contains(key)) {
                fields.put(key, tuple.getValueNode());
            } else {
                yaml.reportUnknown(tuple.getKeyNode(), "key", prefix + key, new LinkedHashSet<>(keys));
            }
        }
        for (String key : keys) {
            if (node instanceof MappingNode && REQUIRED_KEYS.contains(key) && !fields.containsKey(key)) {
                yaml.error(node, prefix + key, "this key is required");
            }
        }
        return fields;
    }

    private List<Node> list(@Nullable Node node, String path, String expected) {
        if (node instanceof SequenceNode list && !list.getValue().isEmpty()) {
            return list.getValue();
        }
        if (node != null) {
            // The value is not repeated, because a command may contain a password.
            yaml.error(
                    node, path, "expected " + expected + (node instanceof SequenceNode ? ", got an empty list" : ""));
        }
        return List.of();
    }

    /** Returns a scalar as it is written, so that an argument such as 022 keeps its form. An absent or invalid one gives "". */
    private String text(@Nullable Node node, String path, Function<String, @Nullable String> check) {
        if (node == null) {
            return "";
        }
        String value = node instanceof ScalarNode scalar ? scalar.getValue() : null;
        String problem = value == null
                ? "expected text, got " + YamlDocument.describe(node) + "; quote a value that contains : [ ] { or }"
                : value.isBlank() ? "the value is empty" : check.apply(value);
        if (problem != null) {
            yaml.error(node, path, problem);
        }
        return value == null || problem != null ? "" : value;
    }

    /** Returns {@code max} if the value is absent or invalid. */
    private Duration duration(@Nullable Node node, String path, Duration min, Duration max, String reason) {
        String text = text(node, path, value -> null);
        if (node == null || text.isEmpty()) {
            return max;
        }
        long seconds = DurationText.parseCount(text, ChronoUnit.SECONDS).orElse(-1L);
        if (seconds >= min.toSeconds() && seconds <= max.toSeconds()) {
            return Duration.ofSeconds(seconds);
        }
        yaml.error(
                node,
                path,
                seconds < 0
                        ? "expected whole seconds in a form such as 90s or 5m, got " + YamlDocument.describe(node)
                        : "must be between " + DurationText.describe(min.toSeconds()) + " and "
                                + DurationText.describe(max.toSeconds()) + reason);
        return max;
    }
}
