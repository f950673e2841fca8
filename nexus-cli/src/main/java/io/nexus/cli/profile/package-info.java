/** Connection profiles: the files that tell the command line how to reach a cluster and authenticate. */
@NullMarked
package io.nexus.cli.profile;

import org.jspecify.annotations.NullMarked;
