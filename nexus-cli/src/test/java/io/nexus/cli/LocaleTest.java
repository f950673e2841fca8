package io.nexus.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LocaleTest {
    /** A script that prints the charset of its locale stands in for the JVM. */
    @ParameterizedTest
    @ValueSource(strings = {"C", "POSIX", "xx_XX.UTF-8"})
    void theLauncherReplacesAnAsciiLocale(String locale, @TempDir Path home) throws IOException {
        Files.createDirectory(home.resolve("lib"));
        Path bin = Files.createDirectory(home.resolve("bin"));
        Path launcher = Files.copy(Path.of("..", "scripts", "nexus"), bin.resolve("nexus"));
        Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\nlocale charmap\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

        ProcessBuilder builder = new ProcessBuilder("sh", launcher.toString(), "status");
        builder.environment().put("JAVA_HOME", home.toString());
        builder.environment().put("LC_ALL", locale);
        byte[] output = builder.start().getInputStream().readAllBytes();

        assertThat(new String(output, StandardCharsets.UTF_8)).isEqualTo("UTF-8\n");
    }

    @Test
    void anArgumentThatTheJvmCouldNotDecodeIsRejected() {
        StringWriter err = new StringWriter();
        int code = NexusCommand.commandLine().setErr(new PrintWriter(err)).execute("lookup", "b\ufffdro");
        assertThat(code).isEqualTo(ExitCode.USAGE.code());
        assertThat(err.toString()).contains("cannot be decoded");
    }
}
