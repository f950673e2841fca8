/** Finds the combinations of pools, pool groups and ISPs that cannot work. Writes, alerts and {@code nexus apply} share these checks. */
@NullMarked
package io.nexus.server.service.check;

import org.jspecify.annotations.NullMarked;
