package io.nexus.cli.transfer.source;

/**
 * Receives the rows of a file in file order. A reader calls {@link #layout} before the first row, and exactly one of
 * {@link #row}, {@link #vacant}, {@link #skipped} and {@link #invalid} for each row, so that the counts add up. Each address
 * of a dual-stack row is a row of its own.
 */
public interface RowSink {
    /** Begins the name of a place with running sessions. An imported lease accounts for an address in such a place. */
    String SESSIONS_PLACE = "the running sessions of ";

    /** Describes the following rows. A reader may call this again, for example when it meets more columns. */
    void layout(SourceLayout layout);

    /** Receives a pool, a reservation or an address that has a holder, whose lease may have expired. */
    void row(SourceRow row);

    /** Receives an address or prefix that nobody holds. In a journal, it ends the address's earlier rows. */
    void vacant(RowPosition position, String address, Vacancy vacancy);

    /**
     * Receives a row that describes no lease.
     *
     * @param reason a short phrase by which the report groups such rows, such as {@code empty row}
     */
    void skipped(RowPosition position, String reason);

    /**
     * Receives a row that cannot be read. The import then changes nothing.
     *
     * @param column the file's name for the faulty column, or empty
     */
    void invalid(RowPosition position, String column, String message);

    /** Receives a sentence for the report, such as the names of further files that the reader has read. */
    void note(String sentence);

    /** Receives a sentence about something that may leave an address in use free. It must quote no password. */
    void warning(String sentence);

    /**
     * Receives a part of the input that the reader does not import, which is no row. The report names the place if the
     * text contains an address of a pool, and never quotes the text.
     *
     * @param place such as {@code table customers}, {@code column router} or {@code menu /ip arp}
     */
    void unused(RowPosition position, String place, String text);

    /** Receives text whose addresses need no warning, such as a stopped session or a password. It is no row. */
    default void dismissed(RowPosition position, String text) {}

    /**
     * Separates two parts of one line, such as the rows of compact JSON. A row accounts for the repetitions of its address
     * only within its own part.
     */
    default void boundary() {}

    /** Receives the binding of a block to a BNG from a Nexus export, which is no row. The values are not yet validated. */
    default void block(RowPosition position, String poolId, String prefix, String gatewayId) {}

    /** Receives a statement about a network, which is no row. */
    void network(NetworkFact fact);

    /**
     * Receives a row whose address, held or not, belongs to the pool that the row names. The reader also reports the row
     * in one of the usual ways.
     *
     * @param isListComplete whether the row shows that the file lists all addresses of that pool
     */
    default void member(SourceRow row, boolean isListComplete) {}

    /** Receives the name of the pool that the other system uses when another is full, which is no row. */
    default void nextPool(String name, String next) {}
}
