package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.GetUpgradeStatusRequest;
import io.nexus.api.v1.UpgradeServiceGrpc;
import io.nexus.api.v1.UpgradeStatus;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands against a server that imitates an upgraded node of a cluster below the lowest served feature level. */
final class UnservedLevelTest {
    private static final String REFUSAL = "Run `nexus upgrade finalize` first.";

    @Test
    void refusedWrite_printsTheServersMessageAndCanBeRetried() throws IOException {
        assertThat(run(ExitCode.UNAVAILABLE, "allocate", "jane", "--pool", "homes"))
                .contains(REFUSAL, "[UPGRADE_NOT_FINALIZED]");
    }

    @Test
    void upgradeStatus_saysThatWritesAreRefused() throws IOException {
        assertThat(run(ExitCode.OK, "upgrade", "status")).contains("refuse all writes", "nexus upgrade finalize");
    }

    @Test
    void importWithApply_endsBeforeItsFirstWrite(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("leases.csv"), "pool_id,subscriber_id,ip\nhomes,jane,100.64.0.2\n");

        assertThat(run(ExitCode.UNAVAILABLE, "import", file.toString(), "--apply"))
                .contains("needs level " + FeatureLevel.LOWEST_SERVED, "nexus upgrade finalize");
    }

    private static String run(ExitCode expected, String... words) throws IOException {
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Upgrades())
                .addService(new Allocations())
                .build()
                .start();
        try {
            StringWriter output = new StringWriter();
            int code = NexusCommand.commandLine()
                    .setOut(new PrintWriter(output))
                    .setErr(new PrintWriter(output))
                    .execute(Stream.concat(Stream.of(words), Stream.of("--server", "127.0.0.1:" + node.getPort()))
                            .toArray(String[]::new));

            assertThat(code).as(output.toString()).isEqualTo(expected.code());
            return output.toString();
        } finally {
            node.shutdownNow();
        }
    }

    private static final class Upgrades extends UpgradeServiceGrpc.UpgradeServiceImplBase {
        @Override
        public void getUpgradeStatus(GetUpgradeStatusRequest request, StreamObserver<UpgradeStatus> observer) {
            observer.onNext(UpgradeStatus.newBuilder()
                    .setFeatureLevel(FeatureLevel.LOWEST_SERVED - 1)
                    .setTargetLevel(FeatureLevel.HIGHEST)
                    .build());
            observer.onCompleted();
        }
    }

    private static final class Allocations extends AllocationServiceGrpc.AllocationServiceImplBase {
        @Override
        public void allocate(AllocateRequest request, StreamObserver<AllocateResponse> observer) {
            observer.onError(StatusProto.toStatusRuntimeException(Status.newBuilder()
                    .setCode(Code.UNAVAILABLE_VALUE)
                    .setMessage(REFUSAL)
                    .addDetails(Any.pack(ErrorInfo.newBuilder()
                            .setReason("UPGRADE_NOT_FINALIZED")
                            .build()))
                    .build()));
        }
    }
}
