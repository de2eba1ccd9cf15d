/**
 * The Fetch API and fetch sessions, and the offset lookup APIs ListOffsets and
 * OffsetForLeaderEpoch.
 */
@NullMarked
package io.dure.broker.fetch;

import org.jspecify.annotations.NullMarked;
