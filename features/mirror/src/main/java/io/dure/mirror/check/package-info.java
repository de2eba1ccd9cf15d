/** Checks whether a cluster can be mirrored, without changing either cluster. */
@NullMarked
package io.dure.mirror.check;

import org.jspecify.annotations.NullMarked;
