/** The receiving end of the feed: keeps the read replicas of this node caught up. */
@NullMarked
package io.nexus.api.replication.sink;

import org.jspecify.annotations.NullMarked;
