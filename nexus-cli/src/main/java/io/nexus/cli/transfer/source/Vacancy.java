package io.nexus.cli.transfer.source;

/** The reason why a row names an address that nobody holds. */
public enum Vacancy {
    /** The address is free, released, reclaimed or deleted. */
    FREE,
    /** The other system gives the address to nobody, because it is declined, abandoned or disabled. */
    WITHHELD
}
