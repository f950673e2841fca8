package io.nexus.server.service.events;

import io.nexus.cluster.peer.v1.CallerLimits;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Interprets the parameters that the queries for events and for refusals share. */
final class JournalQueries {
    static final int LIMIT_MAX = 1_000;

    private JournalQueries() {}

    static CallerLimits limitsOf(Scope scope) {
        Credential.Limits limits = scope.limits();
        return CallerLimits.newBuilder()
                .addAllPools(new TreeSet<>(limits.pools()))
                .addAllSpaces(new TreeSet<>(limits.spaces()))
                .addAllIsps(new TreeSet<>(limits.isps()))
                .build();
    }

    /** Returns the start of a period that ends now; 0 seconds stand for all time. */
    static long startMillis(long sinceSeconds, InstantSource clock) {
        return sinceSeconds == 0 ? 0 : clock.millis() - TimeUnit.SECONDS.toMillis(sinceSeconds);
    }

    /** Returns the id and, if it names a pool group, the ids of the group's pools. */
    static List<String> withMembers(String id, CatalogueDirectory catalogue) {
        GroupEntry group = catalogue.group(id);
        return group == null
                ? List.of(id)
                : Stream.concat(Stream.of(id), group.pools().stream()).toList();
    }
}
