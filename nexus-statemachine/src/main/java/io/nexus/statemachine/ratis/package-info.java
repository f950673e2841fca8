/**
 * Adapts the engines to Apache Ratis: decodes log entries, applies them, and commits and publishes the change sets. The
 * code runs on the Raft group's updater thread.
 */
@NullMarked
package io.nexus.statemachine.ratis;

import org.jspecify.annotations.NullMarked;
