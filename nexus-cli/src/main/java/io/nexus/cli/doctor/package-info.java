/**
 * Implements {@code nexus doctor}. {@link io.nexus.cli.doctor.ClusterSurveyor} collects a survey of the nodes, and each
 * check is a pure function from that survey to findings.
 */
@NullMarked
package io.nexus.cli.doctor;

import org.jspecify.annotations.NullMarked;
