/**
 * The interfaces and values through which the rest of the server uses Raft. The subpackages implement them with Apache
 * Ratis.
 */
@NullMarked
package io.nexus.api.raft;

import org.jspecify.annotations.NullMarked;
