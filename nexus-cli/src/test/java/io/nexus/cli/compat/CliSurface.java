package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.config.ConfigKey;
import io.nexus.server.config.ConfigLoader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Describes what an operator types: commands, flags, exit codes, configuration keys and environment variables. */
final class CliSurface {
    /** A variable that the shell, Logback or picocli expands. */
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(?:env:)?(NEXUS_\\w+)");

    private CliSurface() {}

    static Surface commands() {
        Surface surface = new Surface();
        addCommand(surface, "nexus", NexusCommand.commandLine());
        for (ExitCode exit : ExitCode.values()) {
            surface.add("exit code " + exit.code() + " " + exit.name());
        }
        return surface;
    }

    static Surface configuration(Path launcher) throws IOException {
        Surface surface = new Surface().add("node reads " + ConfigLoader.CONFIG_ENV);
        for (ConfigKey key : ConfigKey.values()) {
            surface.add("key " + key.path() + " " + key.env());
        }
        addVariables(surface, "launcher", Files.readString(launcher));
        try (InputStream logback = NexusCommand.class.getResourceAsStream("/logback.xml")) {
            addVariables(surface, "logging", new String(logback.readAllBytes(), UTF_8));
        }
        return surface;
    }

    private static void addCommand(Surface surface, String command, CommandLine line) {
        surface.add(command);
        for (OptionSpec option : line.getCommandSpec().options()) {
            for (String name : option.names()) {
                surface.add(command + " " + name + " takes " + option.arity() + repeats(option));
            }
            addArgument(surface, command, option.longestName(), option);
        }
        for (PositionalParamSpec operand : line.getCommandSpec().positionalParameters()) {
            String name = "operand " + operand.index().min();
            surface.add(command + " " + name + repeats(operand));
            addArgument(surface, command, name, operand);
        }
        line.getSubcommands().forEach((name, subcommand) -> addCommand(surface, command + " " + name, subcommand));
    }

    private static void addArgument(Surface surface, String command, String name, ArgSpec argument) {
        if (argument.required() && argument.group() == null) {
            surface.require(command, name);
        }
        if (argument.completionCandidates() != null) {
            argument.completionCandidates()
                    .forEach(value -> surface.add(command + " " + name + " value " + value.toLowerCase(Locale.ROOT)));
        }
        addVariables(surface, command + " " + name, argument.defaultValueString(false));
    }

    private static String repeats(ArgSpec argument) {
        return argument.isMultiValue() ? " repeatedly" : "";
    }

    private static void addVariables(Surface surface, String reader, String text) {
        VARIABLE.matcher(text).results().forEach(match -> surface.add(reader + " reads " + match.group(1)));
    }
}
