/** Reports a node's readiness and liveness to systemd, with the protocol of sd_notify(3). */
@NullMarked
package io.nexus.cli.systemd;

import org.jspecify.annotations.NullMarked;
