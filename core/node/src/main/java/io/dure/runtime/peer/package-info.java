/** Messages between nodes, their binary format, and the liveness of peers. */
@NullMarked
package io.dure.runtime.peer;

import org.jspecify.annotations.NullMarked;
