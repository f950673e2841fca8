/**
 * The pure rules of the highest feature level: which lease a login or report belongs to, whether a session may still be up,
 * and whether its end is proved. They read and write no rows, and test no level.
 *
 * <p>It uses no other package of the allocator.
 */
@NullMarked
package io.nexus.statemachine.allocator.session;

import org.jspecify.annotations.NullMarked;
