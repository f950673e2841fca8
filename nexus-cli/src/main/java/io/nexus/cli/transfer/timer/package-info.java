/** Sends the tables of several BNGs in one run, as the packaged systemd timer does. */
@NullMarked
package io.nexus.cli.transfer.timer;

import org.jspecify.annotations.NullMarked;
