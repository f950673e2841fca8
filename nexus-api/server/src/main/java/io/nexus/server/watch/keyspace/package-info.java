/**
 * The {@code /nexus} key space: a read-only tree over pools, allocations, records and the cluster. It is read from the
 * local store, with bounded work per request. All subtrees are thread-safe, and reading them may block on disk.
 */
@NullMarked
package io.nexus.server.watch.keyspace;

import org.jspecify.annotations.NullMarked;
