package io.nexus.cli.command.allocation;

import static io.nexus.cli.command.option.Texts.orDash;

import io.nexus.api.v1.GetRadiusReportRequest;
import io.nexus.api.v1.RadiusBngStep;
import io.nexus.api.v1.RadiusConflict;
import io.nexus.api.v1.RadiusConflictParty;
import io.nexus.api.v1.RadiusReport;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.ShellWords;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus radius report}. */
@Command(
        name = "radius",
        description = "Show what the nodes have seen of RADIUS traffic.",
        subcommands = RadiusCommand.Report.class,
        footerHeading = "%nExamples:%n",
        footer = {"  nexus radius report"})
public final class RadiusCommand {
    @Command(
            name = "report",
            description = {
                "Show each BNG's step in a cut-over, and what blocks the next one.",
                "The report merges the counters of all nodes: packets, drops, addresses outside every pool, conflicts,"
                        + " missing attributes, and sessions first seen in an Interim-Update. The exit code does not depend on the verdict."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus radius report", "  nexus radius report --since 30m -o json"})
    static final class Report implements Callable<Integer> {
        private static final int ROWS_MAX = 50;

        @Mixin
        ServerOptions server = new ServerOptions();

        @Option(
                names = "--since",
                paramLabel = DurationConverter.LABEL,
                converter = DurationConverter.Seconds.class,
                defaultValue = "1h",
                description = "Length of the period, which ends now. At most 30d. Default: ${DEFAULT-VALUE}.")
        long sinceSeconds;

        @Override
        public Integer call() {
            if (sinceSeconds <= 0) {
                throw new CommandException(ExitCode.USAGE, "--since must be at least 1s.");
            }
            RadiusReport report = fetch();
            if (server.json()) {
                server.show(report);
            } else {
                printTraffic(report);
                printMissingAttributes(report);
                printUncovered(report);
                printConflicts(report);
                if (!report.getNoOldAllocator()) {
                    printSteps(report);
                }
                printVerdict(report);
            }
            return ExitCode.OK.code();
        }

        private RadiusReport fetch() {
            GetRadiusReportRequest request = GetRadiusReportRequest.newBuilder()
                    .setSinceSeconds(sinceSeconds)
                    .build();
            return server.call(client -> client.radiusReport(request));
        }

        private void printTraffic(RadiusReport report) {
            section(
                    "Accounting:",
                    new Table("BNG", "SOURCE", "PACKETS", "INTERIM", "FIRST SEEN IN INTERIM", "UNRECORDED"),
                    report.getBngsList(),
                    bng -> List.of(
                            orDash(bng.getBng()),
                            orDash(String.join(",", bng.getSourcesList())),
                            bng.getReports(),
                            bng.getInterimUpdates(),
                            bng.getFirstSeenInInterim(),
                            bng.getUnrecorded()));
            section(
                    "UDP packets:",
                    new Table("SOURCE", "ADMITTED", "DROPPED"),
                    report.getSendersList(),
                    sender -> List.of(
                            sender.getAddress(),
                            sender.getPackets(),
                            orDash(sender.getDropsList().stream()
                                    .map(drops -> drops.getCount() + " " + drops.getCause())
                                    .collect(Collectors.joining(", ")))));
            printLines(report.getSendersList().stream()
                    .flatMap(sender -> sender.getDropsList().stream())
                    .map(drops -> drops.getCause() + ": " + drops.getAdvice())
                    .distinct()
                    .sorted()
                    .toList());
        }

        private void printMissingAttributes(RadiusReport report) {
            section(
                    "Packets without a recommended attribute (see docs/guides/bng-settings.md#recommended-attributes):",
                    new Table("BNG", "LACKS", "LOGINS", "PACKETS"),
                    report.getMissingAttributesList(),
                    entry -> List.of(
                            orDash(entry.getBng()),
                            attribute(entry.getAttribute()),
                            entry.getLogins(),
                            entry.getReports()));
        }

        private static String attribute(String name) {
            return switch (name) {
                case "USER_NAME" -> "User-Name";
                case "NAS_IDENTIFIER" -> "NAS-Identifier";
                case "ACCT_SESSION_ID" -> "Acct-Session-Id";
                case "ACCT_DELAY_TIME" -> "Acct-Delay-Time";
                case "CLASS" -> "Nexus' Class";
                default -> name.toLowerCase(Locale.ROOT).replace('_', ' ');
            };
        }

        private void printUncovered(RadiusReport report) {
            section(
                    "Addresses outside every pool:",
                    new Table("BNG", "SPACE", "FIRST", "LAST", "COUNT"),
                    report.getUncoveredList(),
                    range -> List.of(
                            orDash(range.getBng()),
                            range.getSpace(),
                            range.getFirst(),
                            range.getLast(),
                            range.getCount()));
            if (report.getPoolCommandsCount() > 0) {
                server.print(
                        "These commands create pools for them. Nexus may allocate every address of a pool, so check"
                                + " the sizes, and add --gateway and --exclude. --ttl must be at least three interim intervals.");
                printCommands("  ", report.getPoolCommandsList());
                server.print("");
            }
        }

        private void printConflicts(RadiusReport report) {
            section(
                    "Addresses for which two sessions sent accounting:",
                    new Table("ADDRESS", "POOL", "STATE", "HOLDER", "REPORTER", "SINCE"),
                    report.getConflictsList(),
                    conflict -> List.of(
                            conflict.getAddress(),
                            conflict.getPoolId(),
                            state(conflict),
                            party(conflict.getHolder()),
                            party(conflict.getReporter()),
                            Texts.time(conflict.getFirstMs() / 1_000)));
        }

        private void printSteps(RadiusReport report) {
            section(
                    "Steps:",
                    new Table("BNG", "STEP", "COPIED", "DIRECT", "BLOCKED BY"),
                    report.getStepsList(),
                    bng -> List.of(
                            orDash(bng.getBng()),
                            step(bng),
                            bng.getCopiedSessions(),
                            bng.getDirectSessions(),
                            orDash(String.join(",", bng.getBlockedByList()))));
            report.getStepsList().stream()
                    .limit(ROWS_MAX)
                    .collect(Collectors.groupingBy(Report::step, TreeMap::new, Collectors.toList()))
                    .forEach((step, bngs) -> {
                        server.print(
                                TerminalText.escape(step + ": " + bngs.get(0).getNext()));
                        printCommands(
                                "  ",
                                bngs.stream()
                                        .flatMap(bng -> bng.getCommandsList().stream())
                                        .distinct()
                                        .toList());
                        server.print("");
                    });
            if (report.getBlindSpotsCount() > 0) {
                server.print("Shadow mode cannot see these, so check them yourself:");
                printLines(report.getBlindSpotsList().stream()
                        .map(text -> "  - " + text)
                        .toList());
            }
        }

        private static String step(RadiusBngStep bng) {
            return bng.getStep().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        /** Adds the options with which this command has reached the cluster. */
        private void printCommands(String indent, List<String> commands) {
            String connection = ShellWords.join(server.connectionArguments());
            commands.forEach(
                    command -> server.print(indent + TerminalText.escape((command + " " + connection).strip())));
        }

        private void printVerdict(RadiusReport report) {
            if (report.getNoOldAllocator()) {
                server.print(report.getObstaclesCount() == 0 ? "No findings." : "Findings:");
            } else if (report.getSafeToCutOver()) {
                server.print("Safe to cut over: Nexus knew every session that sent accounting in the last "
                        + report.getSinceSeconds() + " s. Check that every BNG is listed above, and follow its step.");
            } else {
                boolean hasNoTrial = report.getStepsCount() > 0
                        && report.getStepsList().stream()
                                .allMatch(bng -> bng.getStep().equals("MOVED"));
                server.print(hasNoTrial ? "No listed BNG is in shadow mode. Findings:" : "Not safe to cut over:");
            }
            report.getObstaclesList().forEach(obstacle -> {
                server.print("  - " + TerminalText.escape(obstacle.getMessage()));
                printCommands("      ", obstacle.getCommandsList());
            });
        }

        private <T> void section(String title, Table table, List<T> rows, Function<T, List<?>> cells) {
            if (rows.isEmpty()) {
                return;
            }
            server.print(title);
            rows.stream()
                    .limit(ROWS_MAX)
                    .forEach(row -> table.row(cells.apply(row).toArray()));
            server.show(table);
            if (rows.size() > ROWS_MAX) {
                server.print("-o json shows " + Plurals.count(rows.size() - ROWS_MAX, "more row") + ".");
            }
            server.print("");
        }

        private void printLines(List<String> lines) {
            lines.forEach(line -> server.print(TerminalText.escape(line)));
            if (!lines.isEmpty()) {
                server.print("");
            }
        }

        private static String state(RadiusConflict conflict) {
            return switch (conflict.getState()) {
                case "LASTING" -> "lasting conflict";
                case "RECLAIM_REFUSED" -> "reclaim refused";
                case "HOLDER_SILENT" -> "probably a lost Stop";
                default -> conflict.getState().toLowerCase(Locale.ROOT);
            };
        }

        private static String party(RadiusConflictParty party) {
            return orDash(party.getSubscriberId()) + (party.getBng().isEmpty() ? "" : " at " + party.getBng());
        }
    }
}
