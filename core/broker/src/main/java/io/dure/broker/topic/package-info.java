/**
 * The APIs for topics and cluster metadata: Metadata, topic creation and deletion, partition
 * creation, and record deletion.
 */
@NullMarked
package io.dure.broker.topic;

import org.jspecify.annotations.NullMarked;
