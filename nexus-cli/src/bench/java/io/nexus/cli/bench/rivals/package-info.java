/**
 * Compares Nexus with other systems on the same machine. Each system durably allocates one address per subscriber and
 * looks it up. The clients add as little overhead as possible, so that the figures compare the servers. A comparison
 * runs on one thread; calls complete on the clients' threads.
 */
@NullMarked
package io.nexus.cli.bench.rivals;

import org.jspecify.annotations.NullMarked;
