/**
 * The APIs for replicas and leaders: reassignments, elections, log directories and the metadata
 * quorum.
 */
@NullMarked
package io.dure.broker.replica;

import org.jspecify.annotations.NullMarked;
