package io.nexus.cli.backup;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.IspServiceGrpc;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.api.v1.RecordServiceGrpc;
import io.nexus.api.v1.WhoHadRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Everything that a user can ask a cluster, with the answers, but for what names a node or a place in a log. */
final class Answers {
    private static final Set<String> OF_A_NODE = Set.of(
            "as_of",
            "answered_by",
            "staleness_ms",
            "token",
            "owner",
            "forecast",
            "learning",
            "node_id",
            "next_page_token",
            "known_from_ms");
    private static final int UNITS = 16;
    private static final long FOREVER = 4_000_000_000_000L;

    private final NexusClient client;
    private final Map<String, String> answers = new TreeMap<>();

    private Answers(NexusClient client) {
        this.client = client;
    }

    /**
     * Asks.
     *
     * @param networks the first three octets of each pool; their first {@value #UNITS} addresses are asked for
     */
    static Map<String, String> of(NexusClient client, List<String> networks, List<String> subscribers) {
        Answers answers = new Answers(client);
        answers.catalogue();
        answers.records();
        networks.forEach(answers::network);
        subscribers.forEach(answers::subscriber);
        return answers.answers;
    }

    private void catalogue() {
        for (Pool pool : client.listPools("").join().getPoolsList()) {
            put("pool " + pool.getSpec().getId(), pool);
            put(
                    "reserved in " + pool.getSpec().getId(),
                    client.reservations().list(pool.getSpec().getId()).join());
        }
        for (Group group : client.ask(GroupServiceGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance())
                .join()
                .getGroupsList()) {
            put("group " + group.getId(), group);
        }
        put(
                "isps",
                client.ask(IspServiceGrpc.getListIspsMethod(), ListIspsRequest.getDefaultInstance())
                        .join());
        put(
                "allocations",
                client.ask(
                                QueryServiceGrpc.getListAllocationsMethod(),
                                ListAllocationsRequest.newBuilder()
                                        .setPageSize(1_000)
                                        .build())
                        .join());
    }

    private void records() {
        ListRecordsRequest all = ListRecordsRequest.newBuilder().setLimit(1_000).build();
        put(
                "subscribers",
                client.ask(RecordServiceGrpc.getListSubscribersMethod(), all).join());
        put(
                "sessions",
                client.ask(RecordServiceGrpc.getListSessionsMethod(), all).join());
        put("devices", client.ask(RecordServiceGrpc.getListDevicesMethod(), all).join());
    }

    private void network(String octets) {
        for (int i = 0; i < UNITS; i++) {
            String ip = octets + "." + i;
            put("lookup " + ip, client.lookupByIp(ip, ReadAt.OWNER).join());
            put(
                    "explain " + ip,
                    client.explain(ExplainRequest.newBuilder().setIp(ip).build())
                            .join());
            put(
                    "who had " + ip,
                    client
                            .whoHad(WhoHadRequest.newBuilder()
                                    .setIp(ip)
                                    .setToMs(FOREVER)
                                    .build())
                            .join()
                            .toBuilder()
                            .clearWarnings() // a restore adds one
                            .build());
        }
    }

    private void subscriber(String id) {
        put("lookup " + id, client.lookupBySubscriber(id, ReadAt.OWNER).join());
        put(
                "explain " + id,
                client.explain(ExplainRequest.newBuilder().setSubscriberId(id).build())
                        .join());
    }

    private void put(String question, Message answer) {
        answers.put(question, TextFormat.printer().printToString(lasting(answer)));
    }

    /** Without what is of one node, also in what it consists of. */
    private static Message lasting(Message message) {
        Message.Builder lasting = message.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            boolean isVersion =
                    field.getName().equals("version") && field.getJavaType() == FieldDescriptor.JavaType.STRING;
            if (OF_A_NODE.contains(field.getName()) || isVersion) {
                lasting.clearField(field);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && field.isRepeated()) {
                for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                    lasting.setRepeatedField(field, i, lasting((Message) message.getRepeatedField(field, i)));
                }
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                lasting.setField(field, lasting((Message) entry.getValue()));
            }
        }
        return lasting.build();
    }
}
