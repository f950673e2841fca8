/** The RADIUS logic of feature level 0. It is frozen, because it runs beside nodes of release 526263c2. */
@NullMarked
package io.nexus.api.service.radius.level0;

import org.jspecify.annotations.NullMarked;
