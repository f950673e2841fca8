/** The contract between the readers of import formats and the stage that validates their rows. */
@NullMarked
package io.nexus.cli.transfer.source;

import org.jspecify.annotations.NullMarked;
