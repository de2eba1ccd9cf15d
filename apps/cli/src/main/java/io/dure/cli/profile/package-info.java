/** The {@code profile} commands. */
@NullMarked
package io.dure.cli.profile;

import org.jspecify.annotations.NullMarked;
