/** Background work on logs: compaction, scrubbing, and the repair of corrupt ranges. */
@NullMarked
package io.dure.runtime.partition.repair;

import org.jspecify.annotations.NullMarked;
