package io.nexus.cli.transfer.source;

/** The limits that every reader enforces, so that no file can exhaust the heap or the stack. */
public final class SourceLimits {
    /** The length of a row, a line of a line-based format, a lease block or a single value. */
    public static final int ROW_CHARS_MAX = 1 << 20;

    /** The depth of nested blocks, arrays and objects. */
    public static final int NESTING_MAX = 32;

    /** The number of columns in a row. */
    public static final int COLUMNS_MAX = 1_024;

    /** The size of a gzip file's text as a multiple of its compressed size. */
    public static final int EXPANSION_MAX = 200;

    private SourceLimits() {}
}
