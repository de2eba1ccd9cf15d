package io.dure.durability;

/**
 * Decides whether a log would benefit from {@link Mode.Direct}, because many bytes become durable
 * at a time. Owned by one {@link Durability}.
 */
final class DirectDemand {
  private final DirectLimits limits;
  private long bytes;
  private int rounds;
  private boolean appendedInRound;
  private boolean largeRounds;

  DirectDemand(DirectLimits limits) {
    this.limits = limits;
  }

  void onAppended(int sizeBytes) {
    bytes += sizeBytes;
    appendedInRound = true;
  }

  /** Ends a round. The journal entries of one write complete together and count once. */
  void onDurable() {
    rounds += appendedInRound ? 1 : 0;
    appendedInRound = false;
    long needed = (long) limits.rounds() * limits.roundBytes() / (largeRounds ? 2 : 1);
    if (rounds == limits.rounds() || bytes >= needed) {
      largeRounds = bytes >= needed;
      bytes = 0;
      rounds = 0;
    }
  }

  boolean exists() {
    return largeRounds;
  }
}
