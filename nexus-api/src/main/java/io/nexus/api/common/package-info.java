/** File utilities without domain logic. */
@NullMarked
package io.nexus.api.common;

import org.jspecify.annotations.NullMarked;
