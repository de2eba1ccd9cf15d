/** The {@code status}, {@code doctor}, and {@code broker} commands. */
@NullMarked
package io.dure.cli.cluster;

import org.jspecify.annotations.NullMarked;
