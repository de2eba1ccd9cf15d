/** The {@code topic} commands. */
@NullMarked
package io.dure.cli.topic;

import org.jspecify.annotations.NullMarked;
