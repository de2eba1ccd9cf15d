/** Segment files and their indexes, and the recovery point that lists the segments of a log. */
@NullMarked
package io.dure.log.segment;

import org.jspecify.annotations.NullMarked;
