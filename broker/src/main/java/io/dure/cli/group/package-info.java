/** The {@code group} commands. */
@NullMarked
package io.dure.cli.group;

import org.jspecify.annotations.NullMarked;
