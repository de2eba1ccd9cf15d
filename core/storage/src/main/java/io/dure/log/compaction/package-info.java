/** Log compaction, which retains the last record of each key. */
@NullMarked
package io.dure.log.compaction;

import org.jspecify.annotations.NullMarked;
