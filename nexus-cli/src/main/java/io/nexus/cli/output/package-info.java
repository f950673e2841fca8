/** Output formats: tables, JSON and progress bars. The classes are not thread-safe unless they say so. */
@NullMarked
package io.nexus.cli.output;

import org.jspecify.annotations.NullMarked;
