package io.nexus.cli.doctor;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Groups nodes and formats quantities for the text of findings. */
final class Phrases {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private Phrases() {}

    /** Returns the names of the nodes that have each key, in order of appearance. A node may have many keys. */
    static <K> Map<K, List<String>> namesBy(List<NodeSurvey> nodes, Function<NodeSurvey, Stream<K>> keys) {
        Map<K, List<String>> names = new LinkedHashMap<>();
        for (NodeSurvey node : nodes) {
            keys.apply(node)
                    .distinct()
                    .forEach(key -> names.computeIfAbsent(key, unused -> new ArrayList<>())
                            .add(node.name()));
        }
        return names;
    }

    static List<String> names(List<NodeSurvey> nodes) {
        return nodes.stream().map(NodeSurvey::name).toList();
    }

    static String list(List<String> names) {
        return String.join(", ", names);
    }

    /** Returns a text such as "5m on n1, n2; 1h on n3". */
    static String distribution(Map<String, List<String>> namesByValue) {
        return namesByValue.entrySet().stream()
                .map(entry -> entry.getKey() + " on " + list(entry.getValue()))
                .collect(joining("; "));
    }

    /** Returns the nodes that lack the value of the majority, or all of them if no value has one. */
    static List<String> outliers(Map<String, List<String>> namesByValue) {
        int total = namesByValue.values().stream().mapToInt(List::size).sum();
        return namesByValue.values().stream()
                .filter(names -> names.size() * 2 <= total)
                .flatMap(List::stream)
                .toList();
    }

    static String sentence(String text) {
        return text.endsWith(".") ? text : text + ".";
    }

    static String bytes(long bytes) {
        return bytes < GIB ? bytes / MIB + " MiB" : String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
    }

    static String micros(long micros) {
        return String.format(Locale.ROOT, "%.1f ms", micros / 1e3);
    }
}
