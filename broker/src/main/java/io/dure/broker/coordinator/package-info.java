/**
 * Runs a coordinator on the partition that stores its state: replays the log, applies commands, and
 * answers when the records they produced are committed. Groups and transactions use the same host.
 */
@NullMarked
package io.dure.broker.coordinator;

import org.jspecify.annotations.NullMarked;
