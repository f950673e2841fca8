/** The {@code /nexus} key space: a read-only tree over pools, allocations, records and the cluster. */
@NullMarked
package io.nexus.api.watch.keyspace;

import org.jspecify.annotations.NullMarked;
