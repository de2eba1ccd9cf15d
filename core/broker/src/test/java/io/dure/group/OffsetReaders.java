package io.dure.group;

import java.util.Optional;

/** The readers of committed offsets that are not members of the group. */
public final class OffsetReaders {
  /** A non-member that reads committed offsets even if a transaction may change them. */
  public static final OffsetReader NON_MEMBER = new OffsetReader(Optional.empty(), -1, false);

  /** A non-member that requires stable offsets. */
  public static final OffsetReader STABLE = new OffsetReader(Optional.empty(), -1, true);

  private OffsetReaders() {}
}
