/** Appends of producers and coordinators to a leader's log. */
@NullMarked
package io.dure.runtime.partition.append;

import org.jspecify.annotations.NullMarked;
