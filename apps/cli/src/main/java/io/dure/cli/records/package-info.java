/** The {@code produce} and {@code consume} commands. */
@NullMarked
package io.dure.cli.records;

import org.jspecify.annotations.NullMarked;
