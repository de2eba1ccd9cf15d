/**
 * Fetch with its sessions, and the APIs by which consumers find offsets: ListOffsets and
 * OffsetForLeaderEpoch.
 */
@NullMarked
package io.dure.broker.fetch;

import org.jspecify.annotations.NullMarked;
