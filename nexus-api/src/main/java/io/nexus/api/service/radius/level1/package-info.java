/** The RADIUS decisions of feature level 1 that level 2 refines. They are frozen as in release 1d9f2702. */
@NullMarked
package io.nexus.api.service.radius.level1;

import org.jspecify.annotations.NullMarked;
