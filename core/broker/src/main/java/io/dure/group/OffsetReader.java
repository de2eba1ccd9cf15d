package io.dure.group;

import java.util.Optional;

/**
 * The sender of an OffsetFetch, and whether it requires stable offsets.
 *
 * @param memberId empty if the client specifies no member
 * @param memberEpoch -1 if the client specifies no member
 * @param requireStable whether to return an error instead of an offset that an open transaction may
 *     change (KIP-447)
 */
public record OffsetReader(Optional<String> memberId, int memberEpoch, boolean requireStable) {}
