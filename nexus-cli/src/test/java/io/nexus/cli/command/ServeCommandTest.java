package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.command.cluster.ServeCommand;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.statemachine.storage.StorageFailureException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class ServeCommandTest {
    @Test
    void refused_everyKnownCause_isOneSentenceAndItsCode() {
        assertThat(code(new DataDirectoryException("it is locked"))).isEqualTo(ExitCode.STORAGE);
        assertThat(code(new StorageFailureException("the store is damaged"))).isEqualTo(ExitCode.STORAGE);
        assertThat(code(new IOException("port 9000 is taken"))).isEqualTo(ExitCode.REFUSED);
        UncheckedIOException readOnly = new UncheckedIOException("cannot lock it", new AccessDeniedException("/data"));
        assertThat(code(readOnly)).isEqualTo(ExitCode.STORAGE);
        assertThat(ServeCommand.startupFailure(readOnly))
                .hasMessageContaining("cannot lock it")
                .hasMessageContaining("/data");
    }

    @Test
    void refused_anythingElse_keepsItsTrace() {
        IllegalStateException bug = new IllegalStateException("a bug");
        assertThat(ServeCommand.startupFailure(bug)).isSameAs(bug);
    }

    @Test
    void checkConfig_readsTheTlsFiles(@TempDir Path directory) throws IOException {
        Path missing = directory.resolve("missing.pem");
        Path config = Files.writeString(
                directory.resolve("nexus.yaml"),
                "security: {tls_cert: %1$s, tls_key: %1$s, tls_ca: %1$s}".formatted(missing));
        ServeCommand command = new ServeCommand();
        new CommandLine(command)
                .setOut(new PrintWriter(new StringWriter()))
                .parseArgs("--check-config", "-c", config.toString());

        assertThatThrownBy(command::call)
                .hasMessageContaining(missing + " does not exist")
                .isInstanceOfSatisfying(
                        CommandException.class,
                        error -> assertThat(error.code()).isEqualTo(ExitCode.USAGE));
    }

    private static ExitCode code(Exception failure) {
        return ((CommandException) ServeCommand.startupFailure(failure)).code();
    }
}
