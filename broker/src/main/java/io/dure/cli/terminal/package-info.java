/** Input, output, progress and errors of all commands. */
@NullMarked
package io.dure.cli.terminal;

import org.jspecify.annotations.NullMarked;
