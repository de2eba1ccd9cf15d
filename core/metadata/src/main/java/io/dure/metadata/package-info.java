/**
 * The cluster metadata: brokers, topics, partitions and their leaders.
 *
 * <p>A {@link io.dure.metadata.MetadataRecord} is one change in the metadata log, and a {@link
 * io.dure.metadata.ClusterImage} is the state that results from all changes so far. Records are
 * serialized by {@link io.dure.metadata.format.MetadataCodec}, and whole images by {@link
 * io.dure.metadata.format.ImageSnapshot}. All types in this package are immutable.
 */
@NullMarked
package io.dure.metadata;

import org.jspecify.annotations.NullMarked;
