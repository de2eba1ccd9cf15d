/**
 * Start and wiring of one broker: from the command line and settings to a process that serves, and
 * its shutdown.
 *
 * <p>Enter at {@link io.dure.server.Main}. {@link io.dure.server.Server} starts the parts in order;
 * {@link io.dure.server.Shutdown} ends the process.
 */
@NullMarked
package io.dure.server;

import org.jspecify.annotations.NullMarked;
