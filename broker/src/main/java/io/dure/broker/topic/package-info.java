/**
 * APIs for topics and cluster metadata: Metadata, creating and deleting topics, adding partitions,
 * deleting records.
 */
@NullMarked
package io.dure.broker.topic;

import org.jspecify.annotations.NullMarked;
