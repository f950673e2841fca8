/** What the session rules of the released feature levels do differently. Old logs replay by it, so it never changes. */
@NullMarked
package io.nexus.statemachine.allocator.legacy;

import org.jspecify.annotations.NullMarked;
