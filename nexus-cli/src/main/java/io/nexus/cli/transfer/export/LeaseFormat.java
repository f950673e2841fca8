package io.nexus.cli.transfer.export;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.statemachine.model.Family;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Formats the lines of another server's lease file. An instance serves one export, on one thread. */
public interface LeaseFormat {
    /** Returns the only address family that the format can hold. */
    Family family();

    /**
     * Prepares the export of the pools, before anything is written.
     *
     * @throws io.nexus.cli.common.CommandException if the pools or the options do not fit the format
     */
    void prepare(List<Pool> pools);

    String header();

    /** Returns the line of an address that is in use or reserved. */
    String line(Allocation allocation);

    /** Writes the lines of a pool's free addresses, if the format has such lines. */
    default void freeLines(Pool pool, Set<String> usedAddresses, Consumer<String> out) {}

    /** Returns what the operator must know or configure before loading the file. Call it after the last line. */
    List<String> notes();
}
