/** The schema registry: its requests, their way to the leader, and the host of its core. */
@NullMarked
package io.dure.registry;

import org.jspecify.annotations.NullMarked;
