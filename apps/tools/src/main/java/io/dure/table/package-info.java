/** Converts records to and from CSV, and to JSON lines, for the command line and the console. */
@NullMarked
package io.dure.table;

import org.jspecify.annotations.NullMarked;
