/**
 * The rules of mirrors, which copy topics from another cluster with the same offsets.
 *
 * <p>{@link io.dure.mirror.core.PartitionCopy} decides which of the source's batches a leader
 * appends.
 */
@NullMarked
package io.dure.mirror.core;

import org.jspecify.annotations.NullMarked;
