package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.report.ReportJson;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renders a comparison as a table with ratios to Nexus, or as JSON. */
public final class ComparisonReport {
    private static final String SCHEMA = "nexus-bench-peers/1";

    private static final int COLD_INTERVAL_SECONDS = 10;
    private static final List<NamedRatio> RATIOS = List.of(
            new NamedRatio("cold_of_etcd", "Cold Nexus / warm etcd", "nexus cold", "etcd"),
            new NamedRatio(
                    "radius_access_of_http_allocate",
                    "RADIUS access / HTTP allocate",
                    RadiusComparison.HTTP_ACCESS,
                    RadiusComparison.HTTP_ALLOCATE),
            new NamedRatio(
                    "login_nexus_of_sqlippool",
                    "Logins with Nexus / with rlm_sqlippool",
                    RadiusComparison.LOGIN_NEXUS,
                    SqlIpPoolComparison.LOGIN_SQLIPPOOL),
            new NamedRatio(
                    "login_proxy_of_sqlippool",
                    "Logins through the proxy / with rlm_sqlippool at its best",
                    ProxyComparison.LOGIN_PROXY,
                    SqlIpPoolComparison.LOGIN_SQLIPPOOL + SqlIpPoolComparison.BEST),
            new NamedRatio(
                    "login_cold_of_sqlippool",
                    "Logins through a cold proxy / with rlm_sqlippool at its best",
                    ProxyComparison.LOGIN_COLD,
                    SqlIpPoolComparison.LOGIN_SQLIPPOOL + SqlIpPoolComparison.BEST),
            new NamedRatio(
                    "login_overload_of_capacity",
                    "Logins under overload / capacity",
                    ProxyComparison.LOGIN_OVERLOAD,
                    ProxyComparison.LOGIN_PROXY),
            new NamedRatio(
                    "accounting_proxy_of_sqlippool",
                    "Interim-Updates through the proxy / with rlm_sqlippool at its best",
                    ProxyComparison.ACCOUNTING_PROXY,
                    SqlIpPoolComparison.ACCOUNTING_SQLIPPOOL + SqlIpPoolComparison.BEST),
            new NamedRatio(
                    "streamed_of_batched_etcd", "Streamed Nexus / batched etcd", "nexus streamed", "etcd batched"),
            new NamedRatio("one_caller_of_etcd", "One caller, Nexus / etcd", "nexus one caller", "etcd one caller"));

    /** The quotient of two systems' allocation rates. */
    private record NamedRatio(String key, String label, String numerator, String denominator) {}

    private final PeersOptions options;
    private final List<Comparison.Row> rows;
    private final List<String> notes;

    /**
     * @param notes remarks on the run, such as skipped systems
     */
    public ComparisonReport(PeersOptions options, List<Comparison.Row> rows, List<String> notes) {
        this.options = options;
        this.rows = List.copyOf(rows);
        this.notes = List.copyOf(notes);
    }

    private Optional<Comparison.Row> row(String system) {
        return rows.stream().filter(row -> row.system().equals(system)).findFirst();
    }

    public Table table() {
        Table table = new Table(
                "SYSTEM",
                "DURABILITY",
                "ALLOCATE/S",
                "VS NEXUS",
                "P50 MS",
                "P99 MS",
                "CPU US",
                "LOOKUP/S",
                "VS NEXUS",
                "P50 MS",
                "P99 MS",
                "CPU US");
        for (Comparison.Row row : rows) {
            List<String> cells = new ArrayList<>(List.of(row.version(), row.durability()));
            cells.addAll(
                    cells(row.allocate(), row.allocateCpuMicros(), row("nexus").map(Comparison.Row::allocate)));
            cells.addAll(cells(row.lookup(), row.lookupCpuMicros(), row("nexus").map(Comparison.Row::lookup)));
            table.row(cells.toArray());
        }
        return table;
    }

    private static List<String> cells(@Nullable LoadResult result, double cpuMicros, Optional<LoadResult> nexus) {
        if (result == null) {
            return Collections.nCopies(5, "-");
        }
        return List.of(
                String.format(Locale.ROOT, "%,.0f", result.perSecond()),
                ratio(result.perSecond(), nexus.map(LoadResult::perSecond)),
                millis(result, 50),
                millis(result, 99),
                String.format(Locale.ROOT, "%,.0f", cpuMicros));
    }

    private static String millis(LoadResult result, double percentile) {
        return String.format(Locale.ROOT, "%.2f", result.all().millis(percentile));
    }

    private static String ratio(double value, Optional<Double> nexusValue) {
        return nexusValue
                .map(base -> String.format(Locale.ROOT, "%.2f", value / base))
                .orElse("-");
    }

    /** Returns the ratios for which both systems were measured. */
    private Map<NamedRatio, Double> ratios() {
        Map<NamedRatio, Double> ratios = new LinkedHashMap<>();
        for (NamedRatio ratio : RATIOS) {
            Optional<Double> numerator = rate(ratio.numerator());
            Optional<Double> denominator = rate(ratio.denominator()).filter(rate -> rate > 0);
            if (numerator.isPresent() && denominator.isPresent()) {
                ratios.put(ratio, numerator.get() / denominator.get());
            }
        }
        return ratios;
    }

    private Optional<Double> rate(String system) {
        return row(system).map(row -> row.allocate().perSecond());
    }

    public List<String> ratioLines() {
        return ratios().entrySet().stream()
                .map(entry ->
                        String.format(Locale.ROOT, "%s: %.2f", entry.getKey().label(), entry.getValue()))
                .toList();
    }

    /** Returns the notes on the cold start, the reconnect, skipped systems and failed calls. */
    public List<String> notes() {
        List<String> all = new ArrayList<>();
        row("nexus cold").ifPresent(row -> all.add(coldStartNote("allocations", row.allocate())));
        row(ProxyComparison.LOGIN_COLD).ifPresent(row -> all.add(coldStartNote("logins", row.allocate())));
        row(ProxyComparison.LOGIN_RECONNECT)
                .ifPresent(row -> all.add(String.format(
                        Locale.ROOT,
                        "%,d subscribers reconnected in %.0f s",
                        row.allocate().succeeded(),
                        row.allocate().seconds())));
        all.addAll(notes);
        for (Comparison.Row row : rows) {
            Map<String, Long> lookupFailures =
                    row.lookup() == null ? Map.of() : row.lookup().failures();
            if (row.allocate().failed() > 0 || !lookupFailures.isEmpty()) {
                all.add(row.version() + " had failed calls (allocate, lookup): "
                        + row.allocate().failures() + " " + lookupFailures);
            }
        }
        return all;
    }

    private static String coldStartNote(String calls, LoadResult result) {
        // A tick ends slightly after a full second, so its midpoint decides the interval.
        Map<Integer, Double> rates = result.timeline().stream()
                .collect(Collectors.groupingBy(
                        tick -> (int) ((tick.atSeconds() - 0.5) / COLD_INTERVAL_SECONDS),
                        TreeMap::new,
                        Collectors.averagingDouble(LoadResult.Tick::perSecond)));
        return rates.values().stream()
                .map(rate -> Long.toString(Math.round(rate)))
                .collect(Collectors.joining(
                        ", ", "Cold start, " + calls + "/s in each " + COLD_INTERVAL_SECONDS + " s: ", ""));
    }

    public String json() {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("schema", SCHEMA);
        root.put("at", Instant.now().toString());
        root.put("machine", ReportJson.machine());
        root.put("in_flight", options.inFlight());
        root.put("warmup_seconds", options.warmup().toMillis() / 1e3);
        root.put("duration_seconds", options.duration().toMillis() / 1e3);
        root.put("rounds", options.rounds());
        root.put("pools", options.pools());
        root.put("systems", rows.stream().map(this::tree).toList());
        Map<String, Double> ratios = new LinkedHashMap<>();
        ratios().forEach((ratio, value) -> ratios.put(ratio.key(), value));
        root.put("ratios", ratios);
        root.put("notes", notes());
        return JsonOutput.write(root);
    }

    private Map<String, Object> tree(Comparison.Row row) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("system", row.system());
        tree.put("version", row.version());
        tree.put("durability", row.durability());
        tree.put("allocate", tree(row.allocate(), row.allocateCpuMicros()));
        if (row.lookup() != null) {
            tree.put("lookup", tree(row.lookup(), row.lookupCpuMicros()));
        }
        return tree;
    }

    private static Map<String, Object> tree(LoadResult result, double cpuMicros) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("succeeded", result.succeeded());
        tree.put("failed", result.failed());
        tree.put("per_second", result.perSecond());
        tree.put("p50_ms", result.all().millis(50));
        tree.put("p99_ms", result.all().millis(99));
        tree.put("max_ms", result.all().millis(100));
        tree.put("server_cpu_us", cpuMicros);
        tree.put("failures", result.failures());
        return tree;
    }
}
