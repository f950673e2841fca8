package io.nexus.cli.command;

import picocli.AutoComplete;
import picocli.CommandLine;

/** Which subcommands there are, in the order in which help lists them. */
public final class Subcommands {
    private Subcommands() {}

    public static void addTo(CommandLine nexus) {
        nexus.addSubcommand(new ServeCommand())
                .addSubcommand(new JoinCommand())
                .addSubcommand(new TokenCommand())
                .addSubcommand(new DrainCommand())
                .addSubcommand(new LeaveCommand())
                .addSubcommand(new RemoveCommand())
                .addSubcommand(new UpgradeCommand())
                .addSubcommand(new StatusCommand())
                .addSubcommand(new RingCommand())
                .addSubcommand(new PoolCommand())
                .addSubcommand(new GroupCommand())
                .addSubcommand(new IspCommand())
                .addSubcommand(new ReservationCommand())
                .addSubcommand(new AllocateCommand())
                .addSubcommand(new ConfirmCommand())
                .addSubcommand(new RenewCommand())
                .addSubcommand(new ReleaseCommand())
                .addSubcommand(new LookupCommand())
                .addSubcommand(new AllocationsCommand())
                .addSubcommand(new ExportCommand())
                .addSubcommand(new ImportCommand())
                .addSubcommand(new WhoHadCommand())
                .addSubcommand(new ExplainCommand())
                .addSubcommand(new SubscriberCommand())
                .addSubcommand(new SessionCommand())
                .addSubcommand(new DeviceCommand())
                .addSubcommand(new ConflictsCommand())
                .addSubcommand(new KeyCommands.Get())
                .addSubcommand(new KeyCommands.ListKeys())
                .addSubcommand(new WatchCommand())
                .addSubcommand(new ArchiveCommand())
                .addSubcommand(new SegmentCommand())
                .addSubcommand(new BackupCommand())
                .addSubcommand(new RestoreCommand())
                .addSubcommand(new VerifyCommand())
                .addSubcommand(new DemoCommand())
                .addSubcommand(bench())
                .addSubcommand("completion", new AutoComplete.GenerateCompletion());
        nexus.getSubcommands().values().forEach(Subcommands::withHelp);
    }

    private static CommandLine bench() {
        return new CommandLine(new BenchCommand())
                .addSubcommand(new BenchPeersCommand())
                .addSubcommand(new BenchCheckCommand())
                .addSubcommand(new BenchEchoCommand());
    }

    private static void withHelp(CommandLine command) {
        command.getCommandSpec().mixinStandardHelpOptions(true);
        command.getSubcommands().values().forEach(Subcommands::withHelp);
    }
}
