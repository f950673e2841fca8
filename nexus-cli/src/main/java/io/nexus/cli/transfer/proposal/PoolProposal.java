package io.nexus.cli.transfer.proposal;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.PoolChanges;
import io.nexus.cli.transfer.PoolContents;
import io.nexus.cli.transfer.validation.ImportFile;
import java.util.List;
import java.util.function.Function;

/**
 * The pools that a file needs and the cluster lacks. They allocate only the file's dynamic ranges and the addresses of its rows.
 *
 * @param notes sentences that say what the operator should check
 */
public record PoolProposal(List<PoolSpec> pools, PoolChanges changes, List<String> notes) {
    public static final PoolProposal NONE = new PoolProposal(List.of(), PoolChanges.NONE, List.of());

    /** Proposes pools for a file that has been read, as if the existing pools were empty. */
    public static PoolProposal of(ImportFile file) {
        return of(file, id -> PoolContents.EMPTY);
    }

    /**
     * Proposes pools for a file that has been read.
     *
     * @param contents reads the pool with an id; it is called only for pools of earlier imports
     */
    public static PoolProposal of(ImportFile file, Function<String, PoolContents> contents) {
        return new ProposalBuilder(file, contents).build();
    }

    public boolean isEmpty() {
        return pools.isEmpty() && changes.equals(PoolChanges.NONE);
    }
}
