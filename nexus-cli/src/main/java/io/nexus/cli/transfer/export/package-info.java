/** Writes allocations in the lease formats of other servers, so that an operator can migrate back. */
@NullMarked
package io.nexus.cli.transfer.export;

import org.jspecify.annotations.NullMarked;
