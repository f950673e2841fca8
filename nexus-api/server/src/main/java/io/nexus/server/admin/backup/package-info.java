/** The server side of backup and restore. */
@NullMarked
package io.nexus.server.admin.backup;

import org.jspecify.annotations.NullMarked;
