package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.EventServiceGrpc;
import io.nexus.api.v1.ListEventsRequest;
import io.nexus.api.v1.ListEventsResponse;
import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.ListRefusalsResponse;
import io.nexus.server.service.events.EventQueryService;

/** Serves {@code nexus.v1.EventService}, which lists recent events and refusals. */
public final class EventEndpoint extends EventServiceGrpc.EventServiceImplBase {
    private final EventQueryService queries;

    public EventEndpoint(EventQueryService queries) {
        this.queries = queries;
    }

    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
        UnaryCalls.respond(observer, context -> queries.events(request, context), response -> response);
    }

    @Override
    public void listRefusals(ListRefusalsRequest request, StreamObserver<ListRefusalsResponse> observer) {
        UnaryCalls.respond(observer, context -> queries.refusals(request, context), response -> response);
    }
}
