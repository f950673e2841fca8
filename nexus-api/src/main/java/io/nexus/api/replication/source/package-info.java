/** The sending end of the feed: streams changes and snapshots to other nodes. */
@NullMarked
package io.nexus.api.replication.source;

import org.jspecify.annotations.NullMarked;
