/** The results of a benchmark run, rendered as text, as JSON or as a self-contained HTML page. */
@NullMarked
package io.nexus.cli.bench.report;

import org.jspecify.annotations.NullMarked;
