/** The RADIUS decisions of feature level 3 that level 3 refines. They are frozen as in release 85b8ff37. */
@NullMarked
package io.nexus.api.service.radius.level3;

import org.jspecify.annotations.NullMarked;
