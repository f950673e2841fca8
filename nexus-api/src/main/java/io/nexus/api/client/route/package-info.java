/**
 * Routes writes directly to the leader of their pool's segment, using a cached hash ring. The cache is only a hint: a
 * stale entry costs a forwarded call and never causes a wrong result. Thread-safe and non-blocking.
 */
@NullMarked
package io.nexus.api.client.route;

import org.jspecify.annotations.NullMarked;
