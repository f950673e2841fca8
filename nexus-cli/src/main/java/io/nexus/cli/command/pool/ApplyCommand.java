package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.apply.ConfigFiles;
import io.nexus.cli.apply.DesiredConfig;
import io.nexus.cli.apply.Plan;
import io.nexus.cli.apply.PlanReport;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.common.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus apply}, which makes the cluster's pools, groups, ISPs and reservations match YAML files. */
@Command(
        name = "apply",
        description = {
            "Apply a YAML file of pools, groups, ISPs and reservations.",
            "The command checks the whole file before its first change, and can be repeated. An omitted field gets its default."
                    + " It never ends a session, and deletes only reservations, with --prune. If a change needs care, such as shrinking a pool, it"
                    + " changes nothing and prints the command to use.",
            "`nexus export --format config` writes such a file, and docs/guides/pools-file.md describes it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus apply -f pools.yaml --dry-run",
            "  nexus apply -f pools.yaml",
            "  nexus apply -f network/ -o json"
        })
public final class ApplyCommand implements Callable<Integer> {
    enum Format {
        table,
        json
    }

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-f", "--file"},
            required = true,
            arity = "1..*",
            paramLabel = "FILE",
            description = "A YAML file, a directory of them, or - for standard input. Repeatable.")
    List<Path> files = new ArrayList<>();

    @Option(
            names = "--dry-run",
            description = "Print the differences and change nothing. Exit with code 10 if there are any.")
    boolean isDryRun;

    @Option(
            names = "--prune",
            description =
                    "Remove the reservations that the file has listed before and now lacks. Those that the API, `nexus reservation add`"
                            + " or an import has made stay.")
    boolean prunes;

    @Option(
            names = "--accept-risk",
            description =
                    "After a restore: add the file's new pools and addresses, although sessions that Nexus has forgotten may use them."
                            + " With --prune: also remove more reservations from a pool than the file lists for it.")
    boolean acceptsRisk;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table or json. Default: ${DEFAULT-VALUE}.")
    Format output = Format.table;

    @Override
    public Integer call() {
        DesiredConfig desired = new DesiredConfig(ConfigFiles.read(files));
        try (NexusClient client = cluster.client()) {
            Plan plan = Plan.of(desired, client, new Plan.Options(prunes, acceptsRisk));
            PlanReport report = new PlanReport(plan, isDryRun);
            if (output == Format.table) {
                report.description().forEach(cluster.out()::println);
                cluster.flush();
            }
            try {
                if (!isDryRun && !plan.hasObstacles()) {
                    plan.apply(client);
                }
            } finally {
                cluster.print(output == Format.json ? report.json() : report.result());
            }
            return (plan.hasObstacles()
                            ? ExitCode.REFUSED
                            : isDryRun && plan.hasDifferences() ? ExitCode.DIFFERENT : ExitCode.OK)
                    .code();
        }
    }
}
