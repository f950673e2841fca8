package io.nexus.server.transport.grpc;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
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
import io.nexus.server.mapping.RecordMapper;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import java.util.function.UnaryOperator;

/** Serves {@code nexus.v1.RecordService}. */
public final class RecordEndpoint extends RecordServiceGrpc.RecordServiceImplBase {
    private final RecordService records;

    public RecordEndpoint(RecordService records) {
        this.records = records;
    }

    @Override
    public void putSubscriber(PutSubscriberRequest request, StreamObserver<SubscriberConfig> observer) {
        SubscriberConfig body = request.getSubscriber();
        put(observer, RecordKind.SUBSCRIBER, body.getId(), body, request.getIfMatch());
    }

    @Override
    public void getSubscriber(GetRecordRequest request, StreamObserver<SubscriberConfig> observer) {
        get(observer, RecordKind.SUBSCRIBER, request, SubscriberConfig.getDefaultInstance());
    }

    @Override
    public void deleteSubscriber(DeleteRecordRequest request, StreamObserver<DeleteRecordResponse> observer) {
        delete(observer, RecordKind.SUBSCRIBER, request);
    }

    @Override
    public void listSubscribers(ListRecordsRequest request, StreamObserver<ListSubscribersResponse> observer) {
        list(observer, RecordKind.SUBSCRIBER, request, ListSubscribersResponse.getDefaultInstance());
    }

    @Override
    public void putSession(PutSessionRequest request, StreamObserver<SubscriberSession> observer) {
        SubscriberSession body = request.getSession();
        put(observer, RecordKind.SESSION, body.getId(), body, request.getIfMatch());
    }

    @Override
    public void getSession(GetRecordRequest request, StreamObserver<SubscriberSession> observer) {
        get(observer, RecordKind.SESSION, request, SubscriberSession.getDefaultInstance());
    }

    @Override
    public void deleteSession(DeleteRecordRequest request, StreamObserver<DeleteRecordResponse> observer) {
        delete(observer, RecordKind.SESSION, request);
    }

    @Override
    public void listSessions(ListRecordsRequest request, StreamObserver<ListSessionsResponse> observer) {
        list(observer, RecordKind.SESSION, request, ListSessionsResponse.getDefaultInstance());
    }

    @Override
    public void putDevice(PutDeviceRequest request, StreamObserver<Device> observer) {
        Device body = request.getDevice();
        put(observer, RecordKind.DEVICE, body.getId(), body, request.getIfMatch());
    }

    @Override
    public void getDevice(GetRecordRequest request, StreamObserver<Device> observer) {
        get(observer, RecordKind.DEVICE, request, Device.getDefaultInstance());
    }

    @Override
    public void deleteDevice(DeleteRecordRequest request, StreamObserver<DeleteRecordResponse> observer) {
        delete(observer, RecordKind.DEVICE, request);
    }

    @Override
    public void listDevices(ListRecordsRequest request, StreamObserver<ListDevicesResponse> observer) {
        list(observer, RecordKind.DEVICE, request, ListDevicesResponse.getDefaultInstance());
    }

    @Override
    public void listConflicts(ListConflictsRequest request, StreamObserver<ListConflictsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> records.conflicts(Integer.toUnsignedLong(request.getLimit())),
                conflicts -> ListConflictsResponse.newBuilder()
                        .addAllConflicts(
                                conflicts.stream().map(RecordMapper::conflict).toList())
                        .build());
    }

    private <R extends Message> void put(
            StreamObserver<R> observer, RecordKind kind, String id, R body, String ifMatch) {
        UnaryCalls.respond(
                observer,
                context -> records.put(kind, id, RecordMapper.fields(kind, body), ifMatch, context),
                result -> build(body, record -> RecordMapper.fill(record, result.view())));
    }

    private <R extends Message> void get(
            StreamObserver<R> observer, RecordKind kind, GetRecordRequest request, R prototype) {
        UnaryCalls.respond(
                observer,
                context -> records.read(kind, request.getId(), request.getAtLeast(), context),
                read -> build(prototype, record -> RecordMapper.fill(record, read)));
    }

    private void delete(StreamObserver<DeleteRecordResponse> observer, RecordKind kind, DeleteRecordRequest request) {
        UnaryCalls.respond(
                observer,
                context -> records.delete(kind, request.getId(), request.getIfMatch(), context),
                version -> DeleteRecordResponse.newBuilder()
                        .setVersion(RecordMapper.version(version))
                        .build());
    }

    private <R extends Message> void list(
            StreamObserver<R> observer, RecordKind kind, ListRecordsRequest request, R prototype) {
        UnaryCalls.respond(
                observer,
                context -> records.list(
                        kind,
                        request.getPrefix(),
                        request.getAfter(),
                        Integer.toUnsignedLong(request.getLimit()),
                        context),
                page -> build(prototype, response -> RecordMapper.fill(response, page)));
    }

    @SuppressWarnings("unchecked") // A message's builder builds messages of the same class.
    private static <R extends Message> R build(R prototype, UnaryOperator<Message.Builder> filler) {
        return (R) filler.apply(prototype.newBuilderForType()).build();
    }
}
