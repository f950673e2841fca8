package io.nexus.cli.command.option;

import io.nexus.api.client.call.RetryFields;
import picocli.CommandLine.Option;

/** The option that lets an operator run a command again after an unknown outcome. */
public final class RequestIdOption {
    @Option(
            names = "--request-id",
            paramLabel = "ID",
            converter = NonEmptyConverter.class,
            description = "Request id of an earlier run, to retry it without a second effect. Default: a new id.")
    public String id = "";

    /** Sets the id in a request. The client library chooses one if the option is missing. */
    public <Q> Q applyTo(Q request) {
        return RetryFields.withRequestId(request, id);
    }
}
