/** Reads and offset lookups, and the check that a leader is still current. */
@NullMarked
package io.dure.runtime.partition.read;

import org.jspecify.annotations.NullMarked;
