/** The commands for the built-in schema registry. */
@NullMarked
package io.dure.cli.schema;

import org.jspecify.annotations.NullMarked;
