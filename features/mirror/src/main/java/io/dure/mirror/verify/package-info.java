/** Compares the mirrored partitions that this broker leads with their source. */
@NullMarked
package io.dure.mirror.verify;

import org.jspecify.annotations.NullMarked;
