/** Creates, changes and deletes pools, pool groups and ISP configurations. */
@NullMarked
package io.nexus.api.service.pool;

import org.jspecify.annotations.NullMarked;
