/** The server side of backup and restore. */
@NullMarked
package io.nexus.api.admin.backup;

import org.jspecify.annotations.NullMarked;
