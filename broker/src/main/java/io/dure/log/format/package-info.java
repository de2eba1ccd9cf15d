/** The bytes of record batches, and the history of a log's epochs. */
@NullMarked
package io.dure.log.format;

import org.jspecify.annotations.NullMarked;
