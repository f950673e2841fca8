package io.nexus.api.client;

import io.nexus.api.v1.DeleteRecordRequest;
import io.nexus.api.v1.DeleteRecordResponse;
import io.nexus.api.v1.Device;
import io.nexus.api.v1.GetRecordRequest;
import io.nexus.api.v1.ListConflictsRequest;
import io.nexus.api.v1.ListConflictsResponse;
import io.nexus.api.v1.ListDevicesResponse;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.ListSessionsResponse;
import io.nexus.api.v1.ListSubscribersResponse;
import io.nexus.api.v1.PutDeviceRequest;
import io.nexus.api.v1.PutSessionRequest;
import io.nexus.api.v1.PutSubscriberRequest;
import io.nexus.api.v1.RecordServiceGrpc;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.api.v1.SubscriberSession;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes subscriber, session and device records, which any node can serve. Thread-safe. Timeouts, failures
 * and threading are those of the {@link NexusClient} that returned this object, which needs no closing.
 *
 * <p>Record writes have no request id. The client does not retry one after an unknown outcome, because the retry could
 * overwrite a later write. Each write takes a precondition {@code ifMatch} and fails with ABORTED if it does not hold:
 * the version that the record must have, {@code *} for any version, {@code none} if the record must not exist, or empty
 * for no condition.
 */
public final class NexusRecords {
    private final NexusClient client;

    NexusRecords(NexusClient client) {
        this.client = client;
    }

    /* --------------- Subscribers --------------- */

    /** Creates or replaces a subscriber record, if {@code ifMatch} holds. */
    public CompletableFuture<SubscriberConfig> putSubscriber(SubscriberConfig subscriber, String ifMatch) {
        return client.writeAtMostOnce(
                RecordServiceGrpc.getPutSubscriberMethod(),
                PutSubscriberRequest.newBuilder()
                        .setSubscriber(subscriber)
                        .setIfMatch(ifMatch)
                        .build());
    }

    /** Returns a subscriber record from the responding node's replica. */
    public CompletableFuture<SubscriberConfig> getSubscriber(String id) {
        return client.read(RecordServiceGrpc.getGetSubscriberMethod(), getRequest(id));
    }

    /** Deletes a subscriber record, if {@code ifMatch} holds. */
    public CompletableFuture<DeleteRecordResponse> deleteSubscriber(String id, String ifMatch) {
        return client.writeAtMostOnce(RecordServiceGrpc.getDeleteSubscriberMethod(), deleteRequest(id, ifMatch));
    }

    /** Lists one page of subscriber records. */
    public CompletableFuture<ListSubscribersResponse> listSubscribers(ListRecordsRequest request) {
        return client.read(RecordServiceGrpc.getListSubscribersMethod(), request);
    }

    /* --------------- Sessions --------------- */

    /** Creates or replaces a session record, if {@code ifMatch} holds. */
    public CompletableFuture<SubscriberSession> putSession(SubscriberSession session, String ifMatch) {
        return client.writeAtMostOnce(
                RecordServiceGrpc.getPutSessionMethod(),
                PutSessionRequest.newBuilder()
                        .setSession(session)
                        .setIfMatch(ifMatch)
                        .build());
    }

    /** Returns a session record from the responding node's replica. */
    public CompletableFuture<SubscriberSession> getSession(String id) {
        return client.read(RecordServiceGrpc.getGetSessionMethod(), getRequest(id));
    }

    /** Deletes a session record, if {@code ifMatch} holds. */
    public CompletableFuture<DeleteRecordResponse> deleteSession(String id, String ifMatch) {
        return client.writeAtMostOnce(RecordServiceGrpc.getDeleteSessionMethod(), deleteRequest(id, ifMatch));
    }

    /** Lists one page of session records. */
    public CompletableFuture<ListSessionsResponse> listSessions(ListRecordsRequest request) {
        return client.read(RecordServiceGrpc.getListSessionsMethod(), request);
    }

    /* --------------- Devices --------------- */

    /** Creates or replaces a device record, if {@code ifMatch} holds. */
    public CompletableFuture<Device> putDevice(Device device, String ifMatch) {
        return client.writeAtMostOnce(
                RecordServiceGrpc.getPutDeviceMethod(),
                PutDeviceRequest.newBuilder()
                        .setDevice(device)
                        .setIfMatch(ifMatch)
                        .build());
    }

    /** Returns a device record from the responding node's replica. */
    public CompletableFuture<Device> getDevice(String id) {
        return client.read(RecordServiceGrpc.getGetDeviceMethod(), getRequest(id));
    }

    /** Deletes a device record, if {@code ifMatch} holds. */
    public CompletableFuture<DeleteRecordResponse> deleteDevice(String id, String ifMatch) {
        return client.writeAtMostOnce(RecordServiceGrpc.getDeleteDeviceMethod(), deleteRequest(id, ifMatch));
    }

    /** Lists one page of device records. */
    public CompletableFuture<ListDevicesResponse> listDevices(ListRecordsRequest request) {
        return client.read(RecordServiceGrpc.getListDevicesMethod(), request);
    }

    /* --------------- Conflicts --------------- */

    /**
     * Lists the writes that the responding node saw lose to a concurrent write, newest first.
     *
     * @param limit from 1 to 1000, or 0 for the default of 100
     */
    public CompletableFuture<ListConflictsResponse> listConflicts(int limit) {
        return client.read(
                RecordServiceGrpc.getListConflictsMethod(),
                ListConflictsRequest.newBuilder().setLimit(limit).build());
    }

    private static GetRecordRequest getRequest(String id) {
        return GetRecordRequest.newBuilder().setId(id).build();
    }

    private static DeleteRecordRequest deleteRequest(String id, String ifMatch) {
        return DeleteRecordRequest.newBuilder().setId(id).setIfMatch(ifMatch).build();
    }
}
