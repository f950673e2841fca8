/** Compares YAML files of pools, pool groups, ISPs and reservations with the cluster, applies the differences, and exports such files. */
@NullMarked
package io.nexus.cli.apply;

import org.jspecify.annotations.NullMarked;
