package io.nexus.cli.command;

import io.nexus.api.client.call.RetryFields;
import picocli.CommandLine.Option;

/** The option that lets an operator run a command again after an unknown outcome. */
final class RequestIdOption {
    @Option(
            names = "--request-id",
            paramLabel = "ID",
            converter = Given.class,
            description = "ID of an earlier run, to retry it without a second effect. Default: a new ID")
    String id = "";

    /** Sets the id in a request. The client library chooses one if the option is missing. */
    <Q> Q on(Q request) {
        return RetryFields.withRequestId(request, id);
    }
}
