/** Reads the tables in SQL dumps and in the output of the MySQL and PostgreSQL command-line clients. */
@NullMarked
package io.nexus.cli.transfer.sql;

import org.jspecify.annotations.NullMarked;
