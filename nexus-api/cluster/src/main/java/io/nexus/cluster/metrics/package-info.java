/** Declares and collects a node's metrics, and exports them in the Prometheus text format. Thread-safe. */
@NullMarked
package io.nexus.cluster.metrics;

import org.jspecify.annotations.NullMarked;
