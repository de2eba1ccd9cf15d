/**
 * The reading and writing of text that users see or type: JSON, units, times, filters and patterns.
 */
@NullMarked
package io.dure.text;

import org.jspecify.annotations.NullMarked;
