/** Input, output, progress reporting, and errors shared by all commands. */
@NullMarked
package io.dure.cli.terminal;

import org.jspecify.annotations.NullMarked;
