/** In-memory indexes of pools, pool groups and ISPs, derived from the local replicas. */
@NullMarked
package io.nexus.server.service.directory;

import org.jspecify.annotations.NullMarked;
