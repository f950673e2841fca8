/** The RADIUS decisions of feature level 3 that level 4 refines. They are frozen as in release 98f18a18. */
@NullMarked
package io.nexus.api.service.radius.level3;

import org.jspecify.annotations.NullMarked;
