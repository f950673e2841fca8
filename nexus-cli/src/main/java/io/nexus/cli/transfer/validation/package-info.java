/** Validates the rows of every import format and assigns each address to its pool, without calling the cluster. */
@NullMarked
package io.nexus.cli.transfer.validation;

import org.jspecify.annotations.NullMarked;
