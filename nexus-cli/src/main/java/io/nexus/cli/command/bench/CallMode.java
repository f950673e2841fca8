package io.nexus.cli.command.bench;

/** The transport of measured calls. The constants' names are the values of {@code --calls}. */
public enum CallMode {
    /** One gRPC call per request. */
    unary,
    /** Requests share a stream and are batched as the load allows. */
    streamed
}
