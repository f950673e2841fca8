package io.nexus.cli.transfer.reader.dhcp;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Restores the fields that {@code nexus export} has written, percent-encoded, to the {@code user_context} of a Kea lease. */
final class KeaExportContext {
    private static final Pattern OBJECT = Pattern.compile("\"nexus\"\\s*:\\s*\\{([^{}]*+)}");
    private static final Pattern MEMBER = Pattern.compile("\"(\\w++)\"\\s*:\\s*\"([^\"]*+)\"");

    private KeaExportContext() {}

    /**
     * Changes nothing unless the context describes the lease's present client, because Kea may keep the context when it
     * gives the address to another.
     *
     * @param clientIds the hardware address, client identifier and DUID of the lease, with colons
     * @throws IllegalArgumentException if a percent escape is malformed
     */
    static void restore(String context, List<String> clientIds, LeaseCells lease) {
        Matcher object = OBJECT.matcher(context);
        if (!object.find()) {
            return;
        }
        Map<String, String> members = new HashMap<>();
        for (Matcher member = MEMBER.matcher(object.group(1)); member.find(); ) {
            members.put(member.group(1), URLDecoder.decode(member.group(2), StandardCharsets.UTF_8));
        }
        String client = members.getOrDefault("client", "");
        if (client.isEmpty() || !clientIds.contains(client)) {
            return;
        }
        Map<String, String> cells = lease.cells();
        cells.remove("duid"); // The export invents a DUID for an allocation without one.
        cells.remove("iaid");
        for (String field : List.of(LeaseCells.HOLDER, "duid", "iaid", "gateway_id")) {
            if (members.containsKey(field)) {
                cells.put(field, members.get(field));
            }
        }
        if (members.containsKey("circuit_id")) { // A circuit that Kea has seen since is newer.
            cells.putIfAbsent("circuit_id", members.get("circuit_id"));
        }
    }
}
