/**
 * Reads and searches records on the partition leaders, and merges them into pages. The entry point
 * is {@link io.dure.console.records.RecordSearch}.
 */
@NullMarked
package io.dure.console.records;

import org.jspecify.annotations.NullMarked;
