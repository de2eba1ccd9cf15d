/** APIs for replicas and leaders: reassignment, elections, log folders, the metadata quorum. */
@NullMarked
package io.dure.broker.replica;

import org.jspecify.annotations.NullMarked;
