/**
 * Produce: validates the batches of a request, appends them to partitions that this node leads, and
 * responds when they are committed.
 */
@NullMarked
package io.dure.broker.produce;

import org.jspecify.annotations.NullMarked;
