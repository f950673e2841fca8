/** Replicates subscriber, session and device records. They are a CRDT that every node may write. */
@NullMarked
package io.nexus.api.replication.records;

import org.jspecify.annotations.NullMarked;
