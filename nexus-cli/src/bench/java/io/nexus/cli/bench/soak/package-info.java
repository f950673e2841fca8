/** The soak test, in which simulated BNGs keep many RADIUS sessions up for a long time and through faults. */
@NullMarked
package io.nexus.cli.bench.soak;

import org.jspecify.annotations.NullMarked;
