/** Proposes the pools that an import file needs and the cluster lacks. */
@NullMarked
package io.nexus.cli.transfer.proposal;

import org.jspecify.annotations.NullMarked;
