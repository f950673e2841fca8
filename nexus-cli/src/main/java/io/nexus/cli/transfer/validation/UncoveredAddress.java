package io.nexus.cli.transfer.validation;

import io.nexus.api.service.pool.PoolSuggestions.Hints;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.Prefix;

/**
 * An address that is in use and that no pool contains, or only one that the import may change.
 *
 * @param first the address, or the first address of the prefix
 * @param isLease false for a fixed address
 */
public record UncoveredAddress(RowPosition position, Prefix first, Hints hints, boolean isLease) {}
