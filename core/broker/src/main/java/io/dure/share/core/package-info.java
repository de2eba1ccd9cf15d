/**
 * The core of a share-partition, which decides which records of a partition are delivered to which
 * member of a share group.
 *
 * <p>{@link io.dure.share.core.SharePartition} tracks the <em>pending</em> records: those that it
 * has scanned and that are neither acknowledged nor archived. Every other offset below the scanned
 * end is complete, so the state grows with the waiting records and not with the completed ones.
 */
@NullMarked
package io.dure.share.core;

import org.jspecify.annotations.NullMarked;
