package io.nexus.server.service.read;

import java.util.List;

/**
 * Rows of one subscriber in this node's replica.
 *
 * @param isPartial the subscriber's name is crowded, and these are only the rows that the search keys found
 */
public record StoredUnits(List<StoredUnit> units, boolean isPartial) {}
