/** Finds subscribers, addresses, BNGs, pools, pool groups and ISPs by one text, with a node-local index. */
@NullMarked
package io.nexus.server.service.search;

import org.jspecify.annotations.NullMarked;
