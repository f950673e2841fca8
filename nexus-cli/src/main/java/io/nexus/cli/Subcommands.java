package io.nexus.cli;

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
import io.nexus.cli.command.bench.BenchSoakCommand;
import io.nexus.cli.command.cluster.AlertsCommand;
import io.nexus.cli.command.cluster.ArchiveCommand;
import io.nexus.cli.command.cluster.ClockCommand;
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
import io.nexus.cli.command.pool.ApplyCommand;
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
import io.nexus.cluster.common.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Builds the command tree, and lists the commands by task in {@code nexus --help}. */
public final class Subcommands {
    /** The indentation of a command name, and the gap between the name and its summary. */
    private static final String GAP = "  ";

    private static final String COMPLETION = "completion";
    /** These list the other commands, or record their classes. */
    private static final List<String> NEED_ALL = List.of("help", COMPLETION, "archive");

    /** The commands for one task, under one heading of the help. */
    private record Group(String heading, List<Class<?>> commands) {}

    private Subcommands() {}

    /**
     * Adds the command with this name, or all commands if there is none. Picocli needs about a second to read the
     * annotations of all, so a command that does not list the others goes without them.
     */
    static void addTo(CommandLine nexus, String name) {
        List<Group> groups = groups();
        List<Class<?>> all =
                groups.stream().flatMap(group -> group.commands().stream()).toList();
        List<Class<?>> named = all.stream()
                .filter(type -> !NEED_ALL.contains(name) && nameOf(type).equals(name))
                .toList();
        (named.isEmpty() ? all : named).forEach(type -> nexus.addSubcommand(create(type)));
        nexus.getSubcommands().values().forEach(Subcommands::addHelpOptions);
        nexus.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        nexus.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commandList(nexus, groups));
    }

    private static List<Group> groups() {
        return List.of(
                group(
                        "Allocate addresses",
                        AllocateCommand.class,
                        ConfirmCommand.class,
                        RenewCommand.class,
                        ReleaseCommand.class,
                        DisconnectCommand.class),
                group(
                        "Look up and watch",
                        LookupCommand.class,
                        AllocationsCommand.class,
                        BngCommand.class,
                        RadiusCommand.class,
                        WhoHadCommand.class,
                        ExplainCommand.class,
                        SearchCommand.class,
                        RefusalsCommand.class,
                        EventsCommand.class,
                        KeyCommands.Get.class,
                        KeyCommands.ListKeys.class,
                        WatchCommand.class),
                group(
                        "Configure pools",
                        PoolCommand.class,
                        ReservationCommand.class,
                        BlockCommand.class,
                        GroupCommand.class,
                        IspCommand.class,
                        ApplyCommand.class),
                group(
                        "Manage records",
                        SubscriberCommand.class,
                        SessionRecordCommand.class,
                        DeviceCommand.class,
                        ConflictsCommand.class),
                group(
                        "Run and inspect a cluster",
                        InitCommand.class,
                        CertCommand.class,
                        KeyCommand.class,
                        ServeCommand.class,
                        StatusCommand.class,
                        AlertsCommand.class,
                        DoctorCommand.class,
                        RingCommand.class,
                        VerifyCommand.class),
                group(
                        "Add, remove and upgrade nodes",
                        TokenCommand.class,
                        JoinCommand.class,
                        DrainCommand.class,
                        LeaveCommand.class,
                        RemoveCommand.class,
                        ClockCommand.class,
                        UpgradeCommand.class),
                group(
                        "Move, back up and recover data",
                        ExportCommand.class,
                        ImportCommand.class,
                        BackupCommand.class,
                        RestoreBackupCommand.class,
                        SegmentCommand.class),
                group(
                        "Tools",
                        DemoCommand.class,
                        BenchCommand.class,
                        ArchiveCommand.class,
                        AutoComplete.GenerateCompletion.class,
                        HelpCommand.class));
    }

    private static Group group(String heading, Class<?>... commands) {
        return new Group(heading, List.of(commands));
    }

    private static String nameOf(Class<?> type) {
        return type == AutoComplete.GenerateCompletion.class
                ? COMPLETION
                : Objects.requireNonNull(type.getAnnotation(CommandLine.Command.class))
                        .name();
    }

    private static CommandLine create(Class<?> type) {
        if (type == BenchCommand.class) {
            return bench();
        }
        return type == AutoComplete.GenerateCompletion.class ? completion() : new CommandLine(type);
    }

    private static CommandLine bench() {
        return new CommandLine(new BenchCommand())
                .addSubcommand(new BenchPeersCommand())
                .addSubcommand(new BenchCheckCommand())
                .addSubcommand(new BenchSoakCommand())
                .addSubcommand(new BenchEchoCommand());
    }

    private static CommandLine completion() {
        CommandLine completion = new CommandLine(new AutoComplete.GenerateCompletion()).setCommandName(COMPLETION);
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
    private static String commandList(CommandLine nexus, List<Group> groups) {
        int nameWidth = groups.stream()
                .flatMap(group -> group.commands().stream())
                .mapToInt(type -> nameOf(type).length())
                .max()
                .orElseThrow();
        StringBuilder list = new StringBuilder();
        for (Group group : groups) {
            list.append(String.format("%n%s:%n", group.heading()));
            for (Class<?> type : group.commands()) {
                String name = nameOf(type);
                CommandLine command =
                        Objects.requireNonNull(nexus.getSubcommands().get(name));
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
