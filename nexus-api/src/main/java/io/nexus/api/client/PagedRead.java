package io.nexus.api.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.nexus.api.v1.AsOf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;

/** Reads a whole list page by page, because one response with all entries may exceed the limit of a message. */
record PagedRead<Q extends Message, R extends Message>(NexusClient client, MethodDescriptor<Q, R> method) {

    /** This many entries of 64 KiB, which is the limit of the request that defines one, fit into a response of 16 MiB. */
    static final int CATALOGUE_PAGE_SIZE = 250;

    /** An unknown staleness is negative, so it is the greatest. */
    private static final Comparator<AsOf> BY_STALENESS =
            Comparator.comparing(AsOf::getStalenessMs, Long::compareUnsigned);

    /** Returns all pages as one response. If the request has a page size or a page token, it returns only that page. */
    CompletableFuture<R> all(Q request, int pageSize) {
        if (request.hasField(field(request, "page_size")) || request.hasField(field(request, "page_token"))) {
            return client.read(method, request);
        }
        return from(with(request, "page_size", pageSize), new ArrayList<>());
    }

    private CompletableFuture<R> from(Q request, List<R> pages) {
        return client.read(method, request).thenCompose(page -> {
            pages.add(page);
            Object next = page.getField(field(page, "next_page_token"));
            return next.equals("")
                    ? CompletableFuture.completedFuture(merged(pages))
                    : from(with(request, "page_token", next), pages);
        });
    }

    /** The result is as stale in each segment as its stalest page. */
    @SuppressWarnings("unchecked")
    private R merged(List<R> pages) {
        R first = pages.get(0);
        if (pages.size() == 1) {
            return first;
        }
        FieldDescriptor asOf = field(first, "as_of");
        Message.Builder whole = first.newBuilderForType();
        Map<Integer, AsOf> positions = new TreeMap<>();
        for (R page : pages) {
            whole.mergeFrom(page);
            for (AsOf position :
                    asOf.isRepeated() ? (List<AsOf>) page.getField(asOf) : List.of((AsOf) page.getField(asOf))) {
                positions.merge(position.getSegment(), position, BinaryOperator.maxBy(BY_STALENESS));
            }
        }
        List<AsOf> stalest = List.copyOf(positions.values());
        return (R) whole.setField(asOf, asOf.isRepeated() ? stalest : stalest.get(0))
                .clearField(field(first, "next_page_token"))
                .build();
    }

    @SuppressWarnings("unchecked")
    private Q with(Q request, String name, Object value) {
        return (Q) request.toBuilder().setField(field(request, name), value).build();
    }

    private static FieldDescriptor field(Message message, String name) {
        return message.getDescriptorForType().findFieldByName(name);
    }
}
