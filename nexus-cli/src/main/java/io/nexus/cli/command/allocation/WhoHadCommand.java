package io.nexus.cli.command.allocation;

import io.nexus.api.mapping.HistoryTable;
import io.nexus.api.v1.ReservedTime;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "whohad",
        description = {
            "Who had an address or prefix at a time, or during a time. Any node answers, from its own store.",
            "For whom it was reserved is told apart from that: who has a reservation need not have had the address.",
            "Times are like 2026-03-01T10:00Z or 2026-03-01T10:00:30+01:00."
        })
public final class WhoHadCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "ADDRESS", description = "IPv4 or IPv6 address, or prefix")
    String address = "";

    @Option(names = "--at", paramLabel = "TIME", converter = Time.class, description = "at this moment")
    @Nullable
    Instant at;

    @Option(names = "--from", paramLabel = "TIME", converter = Time.class, description = "from then on")
    @Nullable
    Instant from;

    @Option(names = "--to", paramLabel = "TIME", converter = Time.class, description = "until then")
    @Nullable
    Instant to;

    @Option(names = "--space", paramLabel = "SPACE", description = "address space (VRF). Default: default")
    String space = "";

    @Option(names = "--csv", description = "comma-separated values with a line of names, for the abuse desk")
    boolean csv;

    @Option(names = "--reservations-csv", description = "the same of for whom it was reserved, without who had it")
    boolean reservationsCsv;

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    static final class Time implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String value) {
            try {
                return OffsetDateTime.parse(value).toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("'" + value + "' is not a time like 2026-03-01T10:00Z");
            }
        }
    }

    @Override
    public Integer call() {
        long first = at != null ? at.toEpochMilli() : from != null ? from.toEpochMilli() : 0;
        long end = at != null ? first + 1 : to != null ? to.toEpochMilli() : Long.MAX_VALUE;
        WhoHadResponse response = server.call(client -> client.whoHad(WhoHadRequest.newBuilder()
                .setIp(address)
                .setSpace(space)
                .setFromMs(first)
                .setToMs(end)
                .setConsistency(freshness.consistency())
                .build()));
        boolean isForgotten = (at != null || from != null) && first < response.getKnownFromMs();
        if (reservationsCsv || csv) {
            HistoryTable rows = reservationsCsv ? HistoryTable.reservations(response) : HistoryTable.holders(response);
            rows.lines().forEach(server::print);
            notes(response, isForgotten).forEach(server.err()::println);
            server.err().flush();
        } else if (server.json()) {
            server.show(response);
        } else {
            print(response, isForgotten);
        }
        int found = reservationsCsv ? response.getReservationsCount() : response.getTenuresCount();
        return found == 0 && !isForgotten ? ExitCode.NOT_FOUND.code() : ExitCode.OK.code();
    }

    private void print(WhoHadResponse response, boolean isForgotten) {
        if (response.getTenuresCount() > 0) {
            server.show(table(response));
        } else if (!isForgotten) {
            server.print("nobody had " + address + " then, as far as this node's store knows");
        }
        if (response.getReservationsCount() > 0) {
            server.print("it was reserved, which does not say that anybody had it:");
            server.show(reserved(response));
        }
        notes(response, isForgotten).forEach(server::print);
    }

    /** What must be known of an answer before anybody acts on it. */
    private List<String> notes(WhoHadResponse response, boolean isForgotten) {
        List<String> notes = new ArrayList<>();
        notes.add(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
        if (response.getTruncated()) {
            notes.add("there are more: ask for a shorter time");
        }
        if (isForgotten) {
            notes.add("what ended before " + time(response.getKnownFromMs())
                    + " is not kept (the pool's --history): who had it then is not known");
        }
        return notes;
    }

    private static Table table(WhoHadResponse response) {
        Table table = new Table("FROM", "TO", "SUBSCRIBER", "ADDRESS", "POOL", "GATEWAY", "CIRCUIT", "END");
        for (Tenure tenure : response.getTenuresList()) {
            table.row(
                    time(tenure.getFromMs()),
                    tenure.getToMs() == 0 ? "still" : time(tenure.getToMs()),
                    tenure.getSubscriberId(),
                    tenure.getIp() + "/" + tenure.getPrefixLength(),
                    tenure.getPoolId(),
                    tenure.getGatewayId().isEmpty() ? "-" : tenure.getGatewayId(),
                    tenure.getCircuitId().isEmpty() ? "-" : tenure.getCircuitId(),
                    tenure.getReason().isEmpty() ? "-" : tenure.getReason().toLowerCase(Locale.ROOT));
        }
        return table;
    }

    private static Table reserved(WhoHadResponse response) {
        Table table = new Table("RESERVED FROM", "RESERVED TO", "FOR", "ADDRESS", "POOL");
        for (ReservedTime time : response.getReservationsList()) {
            table.row(
                    time.getReservedFromMs() == 0 ? "not known" : time(time.getReservedFromMs()),
                    time.getReservedToMs() == 0 ? "still" : time(time.getReservedToMs()),
                    time.getReservedFor(),
                    time.getIp() + "/" + time.getPrefixLength(),
                    time.getPoolId());
        }
        return table;
    }

    private static String time(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis).toString();
    }
}
