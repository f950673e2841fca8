package io.nexus.cli.apply;

import com.google.protobuf.Message;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolSpec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Writes the running configuration as a file for {@code nexus apply}. It omits operational state, and fields that have their default. */
public final class ConfigExport {
    private static final Map<String, Object> POOL_DEFAULTS = defaults(
            ObjectKind.POOL,
            PoolSpecMapper.message(PoolRequestValidator.spec(io.nexus.api.v1.PoolSpec.newBuilder()
                    .setId("defaults")
                    .setCidr("192.0.2.0/24")
                    .build())));
    private static final Map<String, Object> ISP_DEFAULTS = defaults(
            ObjectKind.ISP,
            CatalogueMapper.isp(new IspEntry(
                    IspService.spec(CatalogueMapper.request(
                            Isp.newBuilder().setId("defaults").build())),
                    0)));
    private static final Map<String, Object> RESERVATION_DEFAULTS =
            defaults(ObjectKind.RESERVATION, ReserveRequest.getDefaultInstance());

    /** Text that YAML 1.1 and 1.2 both read as text without quotes: a name, or an IPv4 address, prefix or range. */
    private static final Pattern PLAIN_TEXT =
            Pattern.compile("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)([a-z][\\w.@/-]*|(\\d+\\.){3}[\\d./-]+)");

    private final Map<String, List<Map<String, Object>>> sections = new LinkedHashMap<>();

    /**
     * Reads from the replicas of any node. Blocks.
     *
     * @param poolIds limits the export to these pools, and to the groups and ISPs that use no other; null for everything
     * @param freshnessCheck receives the age of the data in each response, and may throw
     */
    public ConfigExport(NexusClient client, @Nullable Set<String> poolIds, Consumer<List<AsOf>> freshnessCheck) {
        RunningConfig running = new RunningConfig(client, Consistency.getDefaultInstance(), freshnessCheck);
        if (poolIds != null) {
            running.pools.keySet().retainAll(poolIds);
            running.groups.values().removeIf(group -> !poolIds.containsAll(group.getPoolsList()));
            running.isps
                    .values()
                    .removeIf(isp -> isp.getPoolsCount() == 0
                            || !isp.getPoolsList().stream()
                                    .allMatch(id -> poolIds.contains(id) || running.groups.containsKey(id)));
        }
        add(ObjectKind.POOL, running.pools.values().stream().map(ConfigExport::poolValues));
        add(
                ObjectKind.GROUP,
                running.groups.values().stream()
                        .map(group -> ObjectKind.GROUP.values(CreateGroupRequest.newBuilder()
                                .setId(group.getId())
                                .addAllPools(group.getPoolsList())
                                .build())));
        add(ObjectKind.ISP, running.isps.values().stream().map(ConfigExport::statedValues));
        add(
                ObjectKind.RESERVATION,
                running.reservations(List.copyOf(running.pools.keySet())).stream()
                        .map(RunningConfig.RunningReservation::row)
                        .filter(row -> !row.isStatic()
                                && running.pool(row.unit().poolId())
                                        .settled()
                                        .contains(row.unit().prefix()))
                        .map(ConfigExport::statedValues));
    }

    private void add(ObjectKind kind, Stream<Map<String, Object>> objects) {
        sections.put(kind.section, objects.toList());
    }

    private static Map<String, Object> defaults(ObjectKind kind, Message minimal) {
        Map<String, Object> values = kind.values(minimal);
        values.keySet().removeAll(List.of("id", "cidr"));
        return values;
    }

    private static Map<String, Object> poolValues(RunningPool pool) {
        Map<String, Object> values = statedValues(pool.settled());
        if (values.get("metadata") instanceof Map<?, ?> metadata) {
            metadata.keySet().removeIf(key -> RunningPool.isImportNote(key.toString()));
            values.remove("metadata", Map.of());
        }
        if (!pool.status().getNode().isEmpty()) {
            values.put(Definition.NODE, pool.status().getNode());
        }
        return values;
    }

    /** Returns the fields that a file has to state, because they differ from their defaults. */
    static Map<String, Object> statedValues(PoolSpec pool) {
        Map<String, Object> defaults = new HashMap<>(POOL_DEFAULTS);
        if (pool.cidr().family() == Family.IPV6) {
            defaults.remove("prefix_length");
        }
        return without(defaults, ObjectKind.POOL.values(PoolSpecMapper.message(pool)));
    }

    static Map<String, Object> statedValues(Isp isp) {
        return without(ISP_DEFAULTS, ObjectKind.ISP.values(isp));
    }

    static Map<String, Object> statedValues(ReservedRow reservation) {
        return without(RESERVATION_DEFAULTS, ObjectKind.RESERVATION.values(ReservationPlanner.request(reservation)));
    }

    private static Map<String, Object> without(Map<String, Object> defaults, Map<String, Object> values) {
        defaults.forEach(values::remove);
        return values;
    }

    public void write(PrintWriter out) {
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new CoreSchema())
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setWidth(120)
                .setSplitLines(false)
                .build();
        StringWriter text = new StringWriter();
        new Dump(settings).dumpNode(node(sections), new StreamDataWriter() {
            @Override
            public void write(String part) {
                text.write(part);
            }

            @Override
            public void write(String part, int offset, int length) {
                text.write(part, offset, length);
            }
        });
        // Unusual characters stand only within double quotes, where YAML reads these escapes as the characters
        // themselves.
        out.print(TerminalText.escapeLines(text.toString()));
    }

    private static Node node(Object value) {
        if (value instanceof Map<?, ?> map) {
            List<NodeTuple> entries = new ArrayList<>();
            map.forEach((key, entry) -> entries.add(new NodeTuple(node(key), node(entry))));
            return new MappingNode(Tag.MAP, entries, FlowStyle.BLOCK);
        }
        if (value instanceof List<?> list) {
            boolean isShort = list.stream().noneMatch(Map.class::isInstance)
                    && list.toString().length() <= 80;
            return new SequenceNode(
                    Tag.SEQ,
                    list.stream().map(ConfigExport::node).toList(),
                    isShort ? FlowStyle.FLOW : FlowStyle.BLOCK);
        }
        if (value instanceof String text) {
            return new ScalarNode(
                    Tag.STR, text, PLAIN_TEXT.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
        }
        return new ScalarNode(value instanceof Boolean ? Tag.BOOL : Tag.INT, value.toString(), ScalarStyle.PLAIN);
    }
}
