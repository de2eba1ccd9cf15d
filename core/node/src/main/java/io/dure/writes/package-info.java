/**
 * Decides when the writes of a partition are appended, forwarded or rejected, and thereby keeps a
 * planned change of leader out of the records of producers without idempotence.
 */
@NullMarked
package io.dure.writes;

import org.jspecify.annotations.NullMarked;
