/** The {@code group} and {@code transaction} commands. */
@NullMarked
package io.dure.cli.group;

import org.jspecify.annotations.NullMarked;
