/** Copies the records of the mirrored partitions that this broker leads. */
@NullMarked
package io.dure.broker.copy;

import org.jspecify.annotations.NullMarked;
