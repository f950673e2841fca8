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
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.mapping.RecordMapper;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.record.RecordService.Page;
import io.nexus.server.service.record.RecordService.Read;
import io.nexus.server.service.record.RecordService.View;
import java.util.function.Function;

/** Serves {@code nexus.v1.RecordService}. */
public final class RecordEndpoint extends RecordServiceGrpc.RecordServiceImplBase {
    private final RecordService records;

    public RecordEndpoint(RecordService records) {
        this.records = records;
    }

    @Override
    public void putSubscriber(PutSubscriberRequest request, StreamObserver<SubscriberConfig> observer) {
        SubscriberConfig body = request.getSubscriber();
        put(observer, RecordKind.SUBSCRIBER, body.getId(), body, request.getIfMatch(), RecordEndpoint::subscriber);
    }

    @Override
    public void getSubscriber(GetRecordRequest request, StreamObserver<SubscriberConfig> observer) {
        get(
                observer,
                RecordKind.SUBSCRIBER,
                request,
                read -> RecordMapper.fill(SubscriberConfig.newBuilder(), read).build());
    }

    @Override
    public void deleteSubscriber(DeleteRecordRequest request, StreamObserver<DeleteRecordResponse> observer) {
        delete(observer, RecordKind.SUBSCRIBER, request);
    }

    @Override
    public void listSubscribers(ListRecordsRequest request, StreamObserver<ListSubscribersResponse> observer) {
        list(
                observer,
                RecordKind.SUBSCRIBER,
                request,
                page -> ListSubscribersResponse.newBuilder()
                        .addAllSubscribers(page.views().stream()
                                .map(RecordEndpoint::subscriber)
                                .toList())
                        .setMore(page.more())
                        .setAsOf(ProtoMapper.asOf(page.asOf()))
                        .setAnsweredBy(page.answeredBy())
                        .build());
    }

    @Override
    public void putSession(PutSessionRequest request, StreamObserver<SubscriberSession> observer) {
        SubscriberSession body = request.getSession();
        put(observer, RecordKind.SESSION, body.getId(), body, request.getIfMatch(), RecordEndpoint::session);
    }

    @Override
    public void getSession(GetRecordRequest request, StreamObserver<SubscriberSession> observer) {
        get(
                observer,
                RecordKind.SESSION,
                request,
                read -> RecordMapper.fill(SubscriberSession.newBuilder(), read).build());
    }

    @Override
    public void deleteSession(DeleteRecordRequest request, StreamObserver<DeleteRecordResponse> observer) {
        delete(observer, RecordKind.SESSION, request);
    }

    @Override
    public void listSessions(ListRecordsRequest request, StreamObserver<ListSessionsResponse> observer) {
        list(
                observer,
                RecordKind.SESSION,
                request,
                page -> ListSessionsResponse.newBuilder()
                        .addAllSessions(page.views().stream()
                                .map(RecordEndpoint::session)
                                .toList())
                        .setMore(page.more())
                        .setAsOf(ProtoMapper.asOf(page.asOf()))
                        .setAnsweredBy(page.answeredBy())
                        .build());
    }

    @Override
    public void putDevice(PutDeviceRequest request, StreamObserver<Device> observer) {
        Device body = request.getDevice();
        put(observer, RecordKind.DEVICE, body.getId(), body, request.getIfMatch(), RecordEndpoint::device);
    }

    @Override
    public void getDevice(GetRecordRequest request, StreamObserver<Device> observer) {
        get(
                observer,
                RecordKind.DEVICE,
                request,
                read -> RecordMapper.fill(Device.newBuilder(), read).build());
    }

    @Override
    public void deleteDevice(DeleteRecordRequest request, StreamObserver<DeleteRecordResponse> observer) {
        delete(observer, RecordKind.DEVICE, request);
    }

    @Override
    public void listDevices(ListRecordsRequest request, StreamObserver<ListDevicesResponse> observer) {
        list(
                observer,
                RecordKind.DEVICE,
                request,
                page -> ListDevicesResponse.newBuilder()
                        .addAllDevices(page.views().stream()
                                .map(RecordEndpoint::device)
                                .toList())
                        .setMore(page.more())
                        .setAsOf(ProtoMapper.asOf(page.asOf()))
                        .setAnsweredBy(page.answeredBy())
                        .build());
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
            StreamObserver<R> observer,
            RecordKind kind,
            String id,
            Message body,
            String ifMatch,
            Function<View, R> message) {
        UnaryCalls.respond(
                observer,
                context -> records.put(kind, id, RecordMapper.fields(kind, body), ifMatch, context),
                result -> message.apply(result.view()));
    }

    private <R extends Message> void get(
            StreamObserver<R> observer, RecordKind kind, GetRecordRequest request, Function<Read, R> message) {
        UnaryCalls.respond(
                observer, context -> records.read(kind, request.getId(), request.getAtLeast(), context), message);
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
            StreamObserver<R> observer, RecordKind kind, ListRecordsRequest request, Function<Page, R> message) {
        UnaryCalls.respond(
                observer,
                context -> records.list(
                        kind,
                        request.getPrefix(),
                        request.getAfter(),
                        Integer.toUnsignedLong(request.getLimit()),
                        context),
                message);
    }

    private static SubscriberConfig subscriber(View view) {
        return RecordMapper.fill(SubscriberConfig.newBuilder(), view).build();
    }

    private static SubscriberSession session(View view) {
        return RecordMapper.fill(SubscriberSession.newBuilder(), view).build();
    }

    private static Device device(View view) {
        return RecordMapper.fill(Device.newBuilder(), view).build();
    }
}
