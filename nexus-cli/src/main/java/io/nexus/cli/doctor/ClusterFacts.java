package io.nexus.cli.doctor;

import io.nexus.api.v1.ListAlertsResponse;
import java.util.List;

/**
 * What one node says about the whole cluster, beyond its status.
 *
 * @param ringSegments the segments of the hash ring; empty if the call failed
 * @param failure why the alerts are missing; empty if they are not, or if the node's version has none
 */
record ClusterFacts(List<Integer> ringSegments, ListAlertsResponse alerts, String failure) {}
