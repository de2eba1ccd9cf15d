/**
 * Implements the console's interfaces on the running node: its state, records, users and handlers.
 */
@NullMarked
package io.dure.server.console;

import org.jspecify.annotations.NullMarked;
