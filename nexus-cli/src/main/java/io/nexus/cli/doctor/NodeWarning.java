package io.nexus.cli.doctor;

/**
 * A warning in a node's status.
 *
 * @param kind the name of a {@link io.nexus.api.common.Warning.Kind}; it may be empty, or a name that this build lacks
 * @param nodeId the node that has the problem; empty if the warning names none
 */
record NodeWarning(String kind, String nodeId, String message) {}
