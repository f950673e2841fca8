/** The parts of the repair protocol, which finds the rows that differ between two replicas by comparing key ranges. */
@NullMarked
package io.nexus.cluster.replication.repair;

import org.jspecify.annotations.NullMarked;
