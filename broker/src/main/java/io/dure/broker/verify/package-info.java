/** Compares the mirrored partitions that this broker leads with their source. */
@NullMarked
package io.dure.broker.verify;

import org.jspecify.annotations.NullMarked;
