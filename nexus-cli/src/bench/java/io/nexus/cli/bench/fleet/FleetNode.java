package io.nexus.cli.bench.fleet;

/**
 * One node of the cluster under test.
 *
 * @param grpc the gRPC address as {@code host:port}
 * @param http the HTTP address as {@code host:port}, or empty if the node reports none
 */
public record FleetNode(String id, String name, String grpc, String http) {}
