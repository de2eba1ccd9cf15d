/** Producer and coordinator appends to a leader's log. */
@NullMarked
package io.dure.runtime.partition.append;

import org.jspecify.annotations.NullMarked;
