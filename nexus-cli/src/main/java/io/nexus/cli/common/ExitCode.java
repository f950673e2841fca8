package io.nexus.cli.common;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.call.Failure;

/** The exit codes of the {@code nexus} command, as documented in {@code docs/reference/cli.md}. */
public enum ExitCode {
    OK(0, "success"),
    FAILED(1, "unexpected error; bench: an incorrect response, or a phase without responses"),
    USAGE(2, "invalid command line or configuration"),
    NOT_FOUND(3, "no such pool, allocation, address or record"),
    REFUSED(4, "rejected by the cluster; import, restore: conflicts; apply: a change needs care; serve: port in use"),
    UNAVAILABLE(5, "no node could serve the request; retry later"),
    UNKNOWN(6, "outcome unknown; retry with the printed --request-id"),
    STORAGE(7, "serve: the node stopped after a storage failure"),
    VIOLATED(8, "verify: an invariant is violated; doctor: a check failed; bng sync: differences remain"),
    DENIED(9, "credentials are missing or invalid, or do not permit the request"),
    DIFFERENT(10, "apply --dry-run: the file differs from the cluster");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    public int code() {
        return code;
    }

    public String meaning() {
        return meaning;
    }

    public static ExitCode of(NexusClientException failure) {
        if (failure.kind() == Failure.Kind.UNKNOWN) {
            return UNKNOWN;
        }
        if (failure.reason().equals(Failure.RATE_LIMITED)) {
            return UNAVAILABLE;
        }
        return switch (failure.code()) {
            case OK -> OK;
            case INVALID_ARGUMENT -> USAGE;
            case NOT_FOUND -> NOT_FOUND;
            case ALREADY_EXISTS, FAILED_PRECONDITION, RESOURCE_EXHAUSTED, ABORTED, OUT_OF_RANGE -> REFUSED;
            case PERMISSION_DENIED, UNAUTHENTICATED -> DENIED;
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> UNAVAILABLE;
            case INTERNAL, UNKNOWN, UNIMPLEMENTED, DATA_LOSS -> FAILED;
        };
    }
}
