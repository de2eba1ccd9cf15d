package io.dure.group;

import java.util.Optional;

/**
 * The sender of an OffsetFetch, and whether it needs stable offsets.
 *
 * @param memberId empty if the client does not name a member
 * @param memberEpoch -1 if the client does not name a member
 * @param requireStable return an error instead of an offset that an open transaction may change
 *     (KIP-447)
 */
public record OffsetReader(Optional<String> memberId, int memberEpoch, boolean requireStable) {
  /** Not a member; reads committed offsets even if a transaction may change them. */
  public static final OffsetReader ANYONE = new OffsetReader(Optional.empty(), -1, false);

  /** Not a member; needs stable offsets. */
  public static final OffsetReader STABLE = new OffsetReader(Optional.empty(), -1, true);
}
