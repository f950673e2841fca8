/** Mutual TLS between nodes: which member a certificate identifies, and the checks of callers and dialed servers. */
@NullMarked
package io.nexus.cluster.peer.tls;

import org.jspecify.annotations.NullMarked;
