/**
 * Minimal HTTP and RADIUS clients for load generation. They use one thread, because they share the cores with the
 * servers.
 */
@NullMarked
package io.nexus.cli.bench.rivals.client;

import org.jspecify.annotations.NullMarked;
