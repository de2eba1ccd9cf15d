/** The {@code topic}, {@code produce}, {@code consume}, and {@code group} commands. */
@NullMarked
package io.dure.cli.records;

import org.jspecify.annotations.NullMarked;
