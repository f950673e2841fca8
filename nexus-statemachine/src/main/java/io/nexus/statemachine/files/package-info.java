/** Creates the files and directories that hold subscriber data or secrets, for the nodes and for the commands. */
@NullMarked
package io.nexus.statemachine.files;

import org.jspecify.annotations.NullMarked;
