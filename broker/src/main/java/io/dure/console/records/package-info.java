/**
 * Reads and searches records at the leaders of their partitions, and merges them into pages. Start
 * reading at {@link io.dure.console.records.RecordSearch}.
 */
@NullMarked
package io.dure.console.records;

import org.jspecify.annotations.NullMarked;
