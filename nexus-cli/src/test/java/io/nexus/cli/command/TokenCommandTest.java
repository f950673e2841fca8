package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.cluster.TokenCommand;
import org.junit.jupiter.api.Test;

class TokenCommandTest {
    @Test
    void orderForTheNewNode_namesAnAddressThatItReaches() {
        assertThat(order("n2.example.net:9000")).isEqualTo("n2.example.net:9000");
        assertThat(order("[2001:db8::2]:9000")).isEqualTo("[2001:db8::2]:9000");
        for (String here :
                new String[] {"127.0.0.1:9010", "localhost:9010", "[::1]:9010", "0.0.0.0:9010", "[::]:9010"}) {
            assertThat(order(here)).as(here).isEqualTo("HOST:9010");
        }
    }

    private static String order(String grpc) {
        return TokenCommand.Create.joinAddress(StatusResponse.newBuilder()
                .setNodeId("b")
                .addNodes(NodeStatus.newBuilder().setNodeId("a").setGrpcAddr("n1.example.net:9000"))
                .addNodes(NodeStatus.newBuilder().setNodeId("b").setGrpcAddr(grpc))
                .build());
    }
}
