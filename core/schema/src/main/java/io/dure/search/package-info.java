/** The search for records that the command line and the console share. */
@NullMarked
package io.dure.search;

import org.jspecify.annotations.NullMarked;
