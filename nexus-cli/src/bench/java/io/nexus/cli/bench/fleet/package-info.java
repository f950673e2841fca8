/**
 * The benchmark's access to the cluster under test: its nodes, the connections to them, the pools created for a run and
 * the nodes' CPU time. Any thread may start a call; responses arrive on network threads.
 */
@NullMarked
package io.nexus.cli.bench.fleet;

import org.jspecify.annotations.NullMarked;
