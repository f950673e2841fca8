/** Cluster status, membership changes and the feature level. */
@NullMarked
package io.nexus.server.service.cluster;

import org.jspecify.annotations.NullMarked;
