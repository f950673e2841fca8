package io.nexus.cli.command.record;

import com.google.protobuf.Message;
import io.nexus.api.client.NexusRecords;
import io.nexus.api.v1.DeleteRecordResponse;
import io.nexus.api.v1.Device;
import io.nexus.api.v1.ListDevicesResponse;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.ListSessionsResponse;
import io.nexus.api.v1.ListSubscribersResponse;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.api.v1.SubscriberSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Describes one kind of record and its client calls for the generic record subcommands.
 *
 * @param name the name of the kind in commands and output
 * @param setCommand the command that creates a record
 * @param empty a record with no fields set
 * @param columns the fields that a list shows besides the id and the update time
 * @param get reads a record by id
 */
record RecordType<R extends Message>(
        String name,
        String setCommand,
        R empty,
        List<String> columns,
        Read<String, R> get,
        Write<R, R> put,
        Write<String, DeleteRecordResponse> delete,
        Read<ListRecordsRequest, Message> list) {

    static final RecordType<SubscriberConfig> SUBSCRIBER = new RecordType<>(
            "subscriber",
            "nexus subscriber set ID",
            SubscriberConfig.getDefaultInstance(),
            List.of("name", "service_plan", "isp_id", "circuit_id", "status"),
            NexusRecords::getSubscriber,
            NexusRecords::putSubscriber,
            NexusRecords::deleteSubscriber,
            (records, request) -> records.listSubscribers(request).thenApply(Message.class::cast));

    static final RecordType<SubscriberSession> SESSION = new RecordType<>(
            "session",
            "nexus session set ID",
            SubscriberSession.getDefaultInstance(),
            List.of("bng_id", "ip", "mac", "state"),
            NexusRecords::getSession,
            NexusRecords::putSession,
            NexusRecords::deleteSession,
            (records, request) -> records.listSessions(request).thenApply(Message.class::cast));

    static final RecordType<Device> DEVICE = new RecordType<>(
            "device",
            "nexus device set ID",
            Device.getDefaultInstance(),
            List.of("serial", "mac", "model", "site", "firmware", "state"),
            NexusRecords::getDevice,
            NexusRecords::putDevice,
            NexusRecords::deleteDevice,
            (records, request) -> records.listDevices(request).thenApply(Message.class::cast));

    @FunctionalInterface
    interface Read<Q, A> {
        CompletableFuture<A> send(NexusRecords records, Q request);
    }

    @FunctionalInterface
    interface Write<Q, A> {
        CompletableFuture<A> send(NexusRecords records, Q request, String ifMatch);
    }

    /** Returns the records in a list response. */
    static List<? extends Message> items(Message response) {
        if (response instanceof ListSubscribersResponse subscribers) {
            return subscribers.getSubscribersList();
        }
        if (response instanceof ListSessionsResponse sessions) {
            return sessions.getSessionsList();
        }
        return ((ListDevicesResponse) response).getDevicesList();
    }
}
