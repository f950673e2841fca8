package io.nexus.api.http.openapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What is known of one route besides its method and path. Built once, not changed afterwards. */
final class Operation {
    final String tag;
    final String id;
    final String summary;
    final List<Parameter> parameters = new ArrayList<>();
    final Map<Integer, Answer> answers = new LinkedHashMap<>();
    final Set<Reason> reasons = EnumSet.noneOf(Reason.class);

    @Nullable
    ObjectNode body;

    boolean bodyRequired;

    /** @param in query or header */
    record Parameter(String name, String in, ObjectNode schema, String description) {}

    /**
     * An answer that is no error.
     *
     * @param content schemas by media type; none: without a body
     */
    record Answer(String description, Map<String, ObjectNode> content) {}

    Operation(String tag, String id, String summary) {
        this.tag = tag;
        this.id = id;
        this.summary = summary;
    }

    Operation query(String name, ObjectNode schema, String description) {
        parameters.add(new Parameter(name, "query", schema, description));
        return this;
    }

    Operation header(String name, String description) {
        parameters.add(new Parameter(name, "header", Schemas.text(), description));
        return this;
    }

    /** How fresh an answer must be. */
    Operation freshness() {
        return query("token", Schemas.text(), "see at least the write that answered with this token")
                .query("max_staleness_ms", Schemas.whole(), "refuse an answer that may be older")
                .query("owner", Schemas.flag(), "ask the owners")
                .header("X-Nexus-Token", "the same as the parameter token")
                .fails(Reason.INVALID_FIELD, Reason.STALE_READ, Reason.WRITE_LOST);
    }

    Operation takes(ObjectNode schema) {
        body = schema;
        bodyRequired = true;
        return fails(Reason.INVALID_FIELD, Reason.MESSAGE_TOO_LARGE);
    }

    Operation mayTake(ObjectNode schema) {
        takes(schema);
        bodyRequired = false;
        return this;
    }

    Operation json(int status, String description, ObjectNode schema) {
        return content(status, description, "application/json", schema);
    }

    Operation text(int status, String description, String mediaType) {
        return content(status, description, mediaType, Schemas.text(description));
    }

    Operation empty(int status, String description) {
        answers.put(status, new Answer(description, Map.of()));
        return this;
    }

    /** The first says what the answer is, the others in which forms there is the same. */
    private Operation content(int status, String description, String mediaType, ObjectNode schema) {
        answers.computeIfAbsent(status, code -> new Answer(description, new LinkedHashMap<>()))
                .content()
                .put(mediaType, schema);
        return this;
    }

    Operation fails(Reason... with) {
        reasons.addAll(List.of(with));
        return this;
    }

    /** It is decided by an owner, who may be away. */
    Operation decided() {
        return fails(
                Reason.NO_LEADER,
                Reason.OVERLOADED,
                Reason.NODE_STARTING,
                Reason.NODE_STOPPING,
                Reason.SEGMENT_RECOVERING,
                Reason.OWNER_UNREACHABLE,
                Reason.OUTCOME_UNKNOWN,
                Reason.INVARIANT_BROKEN);
    }

    /** A write that the cluster deduplicates. Without a body, it takes the request id as a parameter. */
    Operation deduplicated() {
        if (body == null) {
            query("request_id", Schemas.text(), ApiBodies.REQUEST_ID);
        }
        return header("X-Nexus-Retry-Age-Ms", "on a retry: milliseconds since the first attempt was sent")
                .fails(Reason.INVALID_FIELD, Reason.REQUEST_ID_REUSED, Reason.RETRY_EXPIRED)
                .decided();
    }

    /** It is read from this node, or from the owners. */
    Operation read() {
        return fails(Reason.NODE_STARTING, Reason.OVERLOADED, Reason.OWNER_UNREACHABLE, Reason.OUTCOME_UNKNOWN);
    }
}
