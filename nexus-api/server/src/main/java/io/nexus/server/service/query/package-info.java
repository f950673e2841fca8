/** Lists allocations by filter, in pages or as a stream. */
@NullMarked
package io.nexus.server.service.query;

import org.jspecify.annotations.NullMarked;
