package io.nexus.cli.doctor;

import io.nexus.api.v1.ListAlertsResponse;

/**
 * What one node says about the whole cluster, beyond its status.
 *
 * @param ringSegments the highest segment that is not a single-replica segment; 0 if the call failed
 * @param failure why the alerts are missing; empty if they are not, or if the node's version has none
 */
record ClusterFacts(int ringSegments, ListAlertsResponse alerts, String failure) {}
