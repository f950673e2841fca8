package io.nexus.cli;

import io.nexus.api.common.DurationText;
import io.nexus.cli.command.allocation.AllocateCommand;
import io.nexus.cli.command.allocation.AllocationsCommand;
import io.nexus.cli.command.allocation.BngCommand;
import io.nexus.cli.command.allocation.ConfirmCommand;
import io.nexus.cli.command.allocation.DisconnectCommand;
import io.nexus.cli.command.allocation.EventsCommand;
import io.nexus.cli.command.allocation.ExplainCommand;
import io.nexus.cli.command.allocation.KeyCommands;
import io.nexus.cli.command.allocation.LookupCommand;
import io.nexus.cli.command.allocation.RadiusCommand;
import io.nexus.cli.command.allocation.RefusalsCommand;
import io.nexus.cli.command.allocation.ReleaseCommand;
import io.nexus.cli.command.allocation.RenewCommand;
import io.nexus.cli.command.allocation.ReservationCommand;
import io.nexus.cli.command.allocation.SearchCommand;
import io.nexus.cli.command.allocation.WatchCommand;
import io.nexus.cli.command.allocation.WhoHadCommand;
import io.nexus.cli.command.bench.BenchCheckCommand;
import io.nexus.cli.command.bench.BenchCommand;
import io.nexus.cli.command.bench.BenchEchoCommand;
import io.nexus.cli.command.bench.BenchPeersCommand;
import io.nexus.cli.command.cluster.AlertsCommand;
import io.nexus.cli.command.cluster.ArchiveCommand;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.command.cluster.DoctorCommand;
import io.nexus.cli.command.cluster.DrainCommand;
import io.nexus.cli.command.cluster.JoinCommand;
import io.nexus.cli.command.cluster.LeaveCommand;
import io.nexus.cli.command.cluster.RemoveCommand;
import io.nexus.cli.command.cluster.RingCommand;
import io.nexus.cli.command.cluster.SegmentCommand;
import io.nexus.cli.command.cluster.ServeCommand;
import io.nexus.cli.command.cluster.StatusCommand;
import io.nexus.cli.command.cluster.TokenCommand;
import io.nexus.cli.command.cluster.UpgradeCommand;
import io.nexus.cli.command.cluster.VerifyCommand;
import io.nexus.cli.command.credential.KeyCommand;
import io.nexus.cli.command.data.BackupCommand;
import io.nexus.cli.command.data.ExportCommand;
import io.nexus.cli.command.data.ImportCommand;
import io.nexus.cli.command.data.RestoreBackupCommand;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.pool.BlockCommand;
import io.nexus.cli.command.pool.GroupCommand;
import io.nexus.cli.command.pool.IspCommand;
import io.nexus.cli.command.pool.PoolCommand;
import io.nexus.cli.command.record.ConflictsCommand;
import io.nexus.cli.command.record.DeviceCommand;
import io.nexus.cli.command.record.SessionRecordCommand;
import io.nexus.cli.command.record.SubscriberCommand;
import io.nexus.cli.command.setup.CertCommand;
import io.nexus.cli.command.setup.InitCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Builds the command tree, and lists the commands by task in {@code nexus --help}. */
public final class Subcommands {
    /** The indentation of a command name, and the gap between the name and its summary. */
    private static final String GAP = "  ";

    /** The commands for one task, under one heading of the help. */
    private record Group(String heading, List<CommandLine> commands) {}

    private Subcommands() {}

    public static void addTo(CommandLine nexus) {
        List<Group> groups = groups();
        groups.forEach(group -> group.commands().forEach(nexus::addSubcommand));
        nexus.getSubcommands().values().forEach(Subcommands::addHelpOptions);
        nexus.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        nexus.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commandList(groups));
    }

    private static List<Group> groups() {
        return List.of(
                group(
                        "Allocate addresses",
                        new AllocateCommand(),
                        new ConfirmCommand(),
                        new RenewCommand(),
                        new ReleaseCommand(),
                        new DisconnectCommand()),
                group(
                        "Look up and watch",
                        new LookupCommand(),
                        new AllocationsCommand(),
                        new BngCommand(),
                        new RadiusCommand(),
                        new WhoHadCommand(),
                        new ExplainCommand(),
                        new SearchCommand(),
                        new RefusalsCommand(),
                        new EventsCommand(),
                        new KeyCommands.Get(),
                        new KeyCommands.ListKeys(),
                        new WatchCommand()),
                group(
                        "Configure pools",
                        new PoolCommand(),
                        new ReservationCommand(),
                        new BlockCommand(),
                        new GroupCommand(),
                        new IspCommand()),
                group(
                        "Manage records",
                        new SubscriberCommand(),
                        new SessionRecordCommand(),
                        new DeviceCommand(),
                        new ConflictsCommand()),
                group(
                        "Run and inspect a cluster",
                        new InitCommand(),
                        new CertCommand(),
                        new KeyCommand(),
                        new ServeCommand(),
                        new StatusCommand(),
                        new AlertsCommand(),
                        new DoctorCommand(),
                        new RingCommand(),
                        new VerifyCommand()),
                group(
                        "Add, remove and upgrade nodes",
                        new TokenCommand(),
                        new JoinCommand(),
                        new DrainCommand(),
                        new LeaveCommand(),
                        new RemoveCommand(),
                        new UpgradeCommand()),
                group(
                        "Move, back up and recover data",
                        new ExportCommand(),
                        new ImportCommand(),
                        new BackupCommand(),
                        new RestoreBackupCommand(),
                        new SegmentCommand()),
                group("Tools", new DemoCommand(), bench(), new ArchiveCommand(), completion(), new HelpCommand()));
    }

    /** Groups commands, each of which is an annotated object or a finished {@link CommandLine}. */
    private static Group group(String heading, Object... commands) {
        return new Group(
                heading,
                Stream.of(commands)
                        .map(command -> command instanceof CommandLine line ? line : new CommandLine(command))
                        .toList());
    }

    private static CommandLine bench() {
        return new CommandLine(new BenchCommand())
                .addSubcommand(new BenchPeersCommand())
                .addSubcommand(new BenchCheckCommand())
                .addSubcommand(new BenchEchoCommand());
    }

    private static CommandLine completion() {
        CommandLine completion = new CommandLine(new AutoComplete.GenerateCompletion()).setCommandName("completion");
        completion
                .getCommandSpec()
                .usageMessage()
                .description(
                        "Print a completion script for bash or zsh.",
                        "To enable completion in the current shell, run `source <(nexus completion)`.")
                .optionListHeading("")
                .footerHeading("%nExamples:%n")
                .footer("  nexus completion > /etc/bash_completion.d/nexus");
        return completion;
    }

    private static void addHelpOptions(CommandLine command) {
        command.getCommandSpec().mixinStandardHelpOptions(true);
        if (command.getCommandSpec().options().stream()
                .anyMatch(option -> option.paramLabel().equals(DurationConverter.LABEL))) {
            explainDurations(command.getCommandSpec().usageMessage());
        }
        command.getSubcommands().values().forEach(Subcommands::addHelpOptions);
    }

    private static void explainDurations(UsageMessageSpec usage) {
        List<String> sections = new ArrayList<>(usage.sectionKeys());
        sections.add(sections.indexOf(UsageMessageSpec.SECTION_KEY_FOOTER_HEADING), DurationConverter.LABEL);
        usage.sectionKeys(sections);
        usage.sectionMap()
                .put(
                        DurationConverter.LABEL,
                        help -> String.format(
                                "%nA DURATION is a number of seconds, or has units: %s.%n", DurationText.EXAMPLES));
    }

    /** Renders one line per command. The summary of a command is the first element of its description. */
    private static String commandList(List<Group> groups) {
        int nameWidth = groups.stream()
                .flatMap(group -> group.commands().stream())
                .mapToInt(command -> command.getCommandName().length())
                .max()
                .orElseThrow();
        StringBuilder list = new StringBuilder();
        for (Group group : groups) {
            list.append(String.format("%n%s:%n", group.heading()));
            for (CommandLine command : group.commands()) {
                String name = command.getCommandName();
                String summary = command.getCommandSpec().usageMessage().description()[0];
                list.append(GAP)
                        .append(name)
                        .append(" ".repeat(nameWidth - name.length()))
                        .append(GAP)
                        .append(summary)
                        .append(System.lineSeparator());
            }
        }
        return list.toString();
    }
}
