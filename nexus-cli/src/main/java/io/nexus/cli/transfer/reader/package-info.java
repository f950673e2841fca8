/** One reader for each import format, and the detection of a file's format. */
@NullMarked
package io.nexus.cli.transfer.reader;

import org.jspecify.annotations.NullMarked;
