/** The {@code queue} commands. */
@NullMarked
package io.dure.cli.queue;

import org.jspecify.annotations.NullMarked;
