/** Options, argument converters and text formats that several commands share. */
@NullMarked
package io.nexus.cli.command.option;

import org.jspecify.annotations.NullMarked;
