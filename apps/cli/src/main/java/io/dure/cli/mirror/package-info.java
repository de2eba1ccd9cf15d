/** The {@code mirror} commands. */
@NullMarked
package io.dure.cli.mirror;

import org.jspecify.annotations.NullMarked;
