/** Copies the records of the mirrored partitions that this broker leads. */
@NullMarked
package io.dure.mirror.copy;

import org.jspecify.annotations.NullMarked;
