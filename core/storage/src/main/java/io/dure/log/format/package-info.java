/** The binary format of record batches, and the leader epoch history of a log. */
@NullMarked
package io.dure.log.format;

import org.jspecify.annotations.NullMarked;
