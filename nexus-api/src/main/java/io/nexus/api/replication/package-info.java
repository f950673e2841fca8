/** Types shared by both ends of the feed, which replicates committed changes to read replicas. */
@NullMarked
package io.nexus.api.replication;

import org.jspecify.annotations.NullMarked;
