package io.nexus.cli.command.option;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.output.Table;
import io.nexus.server.mapping.ProtoMapper;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats times, allocations and staleness for table output. */
public final class Texts {
    private Texts() {}

    public static String time(long unixSeconds) {
        return unixSeconds == 0 ? "-" : Instant.ofEpochSecond(unixSeconds).toString();
    }

    public static String prefix(Allocation allocation) {
        boolean address = allocation.getIp().contains(":")
                ? allocation.getPrefixLength() == 128
                : allocation.getPrefixLength() == 32;
        return address ? allocation.getIp() : allocation.getIp() + "/" + allocation.getPrefixLength();
    }

    public static String type(Allocation allocation) {
        return allocation.getState().equals("OFFERED")
                ? "offered"
                : allocation.getAllocType().name().replace("ALLOC_TYPE_", "").toLowerCase(Locale.ROOT);
    }

    public static Table allocations(List<Allocation> allocations) {
        // A user name's additional lines have an IAID and no DUID.
        boolean hasLines = allocations.stream()
                .anyMatch(a -> a.getIaid() != 0 && a.getDuid().isEmpty());
        List<String> header = new ArrayList<>(List.of("ADDRESS", "SUBSCRIBER", "POOL", "TYPE", "ALLOCATED", "EXPIRES"));
        if (hasLines) {
            header.addAll(List.of("GATEWAY", "CIRCUIT", "MAC", "IAID"));
        }
        Table table = new Table(header.toArray(String[]::new));
        for (Allocation a : allocations) {
            List<String> row = new ArrayList<>(List.of(
                    prefix(a), a.getSubscriberId(), a.getPoolId(), type(a), time(a.getAllocatedAt()), expiry(a)));
            if (hasLines) {
                Stream.of(a.getGatewayId(), a.getCircuitId(), a.getMac(), Integer.toUnsignedString(a.getIaid()))
                        .forEach(cell -> row.add(cell.isEmpty() ? "-" : cell));
            }
            table.row(row.toArray());
        }
        return table;
    }

    public static String expiry(Allocation allocation) {
        if (ProtoMapper.isSynchronized(allocation)) {
            return "with its session";
        }
        return allocation.getExpiresAt() == 0 ? "never" : time(allocation.getExpiresAt());
    }

    /** Returns a line such as "answered by n1, at most 12 ms old". */
    public static String freshness(LookupResponse response, NodeNames names) {
        return age(names.of(response.getAnsweredBy()), response.getStalenessMs());
    }

    /** Returns a line such as "answered by n1, at most 12 ms old", for a result from any number of segments. */
    public static String freshness(String node, List<AsOf> asOf) {
        if (asOf.isEmpty()) {
            return "answered by " + node + ", from its current state";
        }
        long stalest = asOf.stream().mapToLong(AsOf::getStalenessMs).max().orElse(-1);
        boolean unknown = asOf.stream().anyMatch(part -> part.getStalenessMs() < 0);
        return age(node, unknown ? -1 : stalest);
    }

    private static String age(String node, long millis) {
        return "answered by " + node + ", " + age(millis);
    }

    /** Returns a text such as "at most 12 ms old". A negative value means that the staleness is unknown. */
    public static String age(long millis) {
        return millis < 0
                ? "age unknown (no contact yet with a node that writes this data)"
                : "at most " + millis + " ms old";
    }

    /** Returns the name of a replica's role for people. The API keeps its released values, which differ from these. */
    public static String role(String apiValue) {
        return switch (apiValue) {
            case "owner" -> "leader";
            case "member" -> "voter";
            case "follower" -> "read replica";
            default -> apiValue;
        };
    }

    /** Returns the text for a table's cell, in which a dash stands for no value. */
    public static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
