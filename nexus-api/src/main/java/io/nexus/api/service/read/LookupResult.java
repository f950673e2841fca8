package io.nexus.api.service.read;

import io.nexus.statemachine.model.Allocation;
import java.util.List;

/** @param allocations IPv4 before IPv6, newest first */
public record LookupResult(List<Allocation> allocations, List<ReadPosition> asOf) {}
