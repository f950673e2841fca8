/** Records the utilization of pools over time, forecasts it, and maps their address space. */
@NullMarked
package io.nexus.server.service.usage;

import org.jspecify.annotations.NullMarked;
