/**
 * Startup, wiring and shutdown of one broker, from the command line and settings to a running
 * process.
 *
 * <p>Start reading at {@link io.dure.server.Main}. {@link io.dure.server.Server} starts the
 * components in order; {@link io.dure.server.Shutdown} stops them.
 */
@NullMarked
package io.dure.server;

import org.jspecify.annotations.NullMarked;
