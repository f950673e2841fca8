/** Small utilities without domain logic: durable files and peer address lists. */
@NullMarked
package io.nexus.api.common;

import org.jspecify.annotations.NullMarked;
