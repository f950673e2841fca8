package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that need a recent node against a server that lacks their calls. */
class OlderNodeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "alerts",
                "events",
                "refusals",
                "search jane",
                "pool usage p",
                "pool map p",
                "pool dismiss-collisions p --all",
                "bng list",
                "radius report"
            })
    void missingCall_isExplained(String command) throws IOException {
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        try {
            StringWriter errors = new StringWriter();
            int code = NexusCommand.commandLine()
                    .setErr(new PrintWriter(errors))
                    .execute((command + " --server 127.0.0.1:" + node.getPort()).split(" ", -1));

            assertThat(errors.toString()).contains("The node runs an older version that");
            assertThat(code).isEqualTo(ExitCode.REFUSED.code());
        } finally {
            node.shutdownNow();
        }
    }
}
