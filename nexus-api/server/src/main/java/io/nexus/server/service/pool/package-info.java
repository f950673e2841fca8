/** Creates, changes and deletes pools, pool groups and ISP configurations. */
@NullMarked
package io.nexus.server.service.pool;

import org.jspecify.annotations.NullMarked;
