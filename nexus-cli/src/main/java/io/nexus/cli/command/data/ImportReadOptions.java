package io.nexus.cli.command.data;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cluster.common.TimeText;
import io.nexus.statemachine.model.Ids;
import java.nio.charset.Charset;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code nexus import} that control how the file is read. */
final class ImportReadOptions {
    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            description = "Format of the file, in any case: ${COMPLETION-CANDIDATES}. Default: detected.")
    @Nullable
    ImportFormat format;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "Encoding of a file without a byte order mark, such as windows-1252 or ISO-8859-2. Default: UTF-8.")
    @Nullable
    Charset encoding;

    @Option(
            names = "--map",
            split = ",",
            paramLabel = "FIELD=COLUMN",
            description = "Map Nexus fields to the file's columns, such as ip=framedipaddress,subscriber_id=username.")
    Map<String, String> columns = new LinkedHashMap<>();

    @Option(
            names = "--ignore",
            split = ",",
            paramLabel = "COLUMN",
            description = "Columns of a CSV or JSON file that the import must not use.")
    List<String> ignored = new ArrayList<>();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Pool or pool group for rows that name none. Default: the pool that contains the address.")
    String pool = "";

    @Option(
            names = "--space",
            paramLabel = "SPACE",
            description = "Address space in which to find the pools of rows that name none. Default: all spaces.")
    String space = "";

    @Option(names = "--skip-free", description = "Skip rows without a subscriber instead of rejecting them.")
    boolean skipFree;

    @Option(names = "--reservations", description = "Read the rows as reservations instead of allocations.")
    boolean reservations;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Time zone for times without an offset, such as Europe/Berlin, UTC or +01:00.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--date-order",
            paramLabel = "ORDER",
            description = "Order of day and month in dates such as 03/04/2034: dmy or mdy.")
    TimeText.@Nullable DateOrder dateOrder;

    ImportFile.Settings settings(boolean createsPools) {
        String problem = space.isEmpty() ? null : Ids.spaceProblem(space);
        if (problem != null) {
            throw new CommandException(ExitCode.USAGE, "--space: " + problem);
        }
        for (String name : ignored) {
            if (columns.values().stream()
                    .anyMatch(mapped -> ColumnNames.key(mapped).equals(ColumnNames.key(name)))) {
                throw new CommandException(
                        ExitCode.USAGE, "--map and --ignore both name the column " + TerminalText.quote(name) + ".");
            }
        }
        return new ImportFile.Settings(
                columns, pool, skipFree, reservations, zone, dateOrder, space, ignored, createsPools);
    }
}
