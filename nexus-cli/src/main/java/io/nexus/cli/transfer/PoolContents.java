package io.nexus.cli.transfer;

import io.nexus.statemachine.model.Prefix;
import java.util.List;

/**
 * The addresses that are in use in one pool of the cluster.
 *
 * @param fixed the addresses of permanent allocations and reservations
 */
public record PoolContents(List<Prefix> fixed, List<Prefix> leased) {
    public static final PoolContents EMPTY = new PoolContents(List.of(), List.of());
}
