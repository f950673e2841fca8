package io.nexus.cli;

import io.nexus.cli.command.allocation.AllocateCommand;
import io.nexus.cli.command.allocation.AllocationsCommand;
import io.nexus.cli.command.allocation.ConfirmCommand;
import io.nexus.cli.command.allocation.ExplainCommand;
import io.nexus.cli.command.allocation.KeyCommands;
import io.nexus.cli.command.allocation.LookupCommand;
import io.nexus.cli.command.allocation.ReleaseCommand;
import io.nexus.cli.command.allocation.RenewCommand;
import io.nexus.cli.command.allocation.ReservationCommand;
import io.nexus.cli.command.allocation.WatchCommand;
import io.nexus.cli.command.allocation.WhoHadCommand;
import io.nexus.cli.command.bench.BenchCheckCommand;
import io.nexus.cli.command.bench.BenchCommand;
import io.nexus.cli.command.bench.BenchEchoCommand;
import io.nexus.cli.command.bench.BenchPeersCommand;
import io.nexus.cli.command.cluster.ArchiveCommand;
import io.nexus.cli.command.cluster.DemoCommand;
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
import io.nexus.cli.command.data.BackupCommand;
import io.nexus.cli.command.data.ExportCommand;
import io.nexus.cli.command.data.ImportCommand;
import io.nexus.cli.command.data.RestoreCommand;
import io.nexus.cli.command.pool.GroupCommand;
import io.nexus.cli.command.pool.IspCommand;
import io.nexus.cli.command.pool.PoolCommand;
import io.nexus.cli.command.record.ConflictsCommand;
import io.nexus.cli.command.record.DeviceCommand;
import io.nexus.cli.command.record.SessionCommand;
import io.nexus.cli.command.record.SubscriberCommand;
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
