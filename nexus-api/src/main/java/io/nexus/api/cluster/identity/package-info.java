/** The data directory and the durable identity of a node. */
@NullMarked
package io.nexus.api.cluster.identity;

import org.jspecify.annotations.NullMarked;
