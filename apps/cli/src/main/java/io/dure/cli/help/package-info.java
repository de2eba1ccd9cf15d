/** The output of {@code --help}, from which the reference of commands is also generated. */
@NullMarked
package io.dure.cli.help;

import org.jspecify.annotations.NullMarked;
