/**
 * Runs a coordinator on the partition that stores its state. The host replays the log, applies
 * commands, and responds once the resulting records are committed. The group and transaction
 * coordinators share this host.
 */
@NullMarked
package io.dure.broker.coordinator;

import org.jspecify.annotations.NullMarked;
