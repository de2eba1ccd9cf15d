package io.dure.group.consumer;

/**
 * Controls whether a non-empty group may change its protocol. An empty group can always change it.
 */
public enum MigrationPolicy {
  BIDIRECTIONAL(true, true),
  /** Allows only upgrades from the classic protocol to KIP-848. */
  UPGRADE(true, false),
  /** Allows only downgrades from KIP-848 to the classic protocol. */
  DOWNGRADE(false, true),
  DISABLED(false, false);

  private final boolean up;
  private final boolean down;

  MigrationPolicy(boolean up, boolean down) {
    this.up = up;
    this.down = down;
  }

  public boolean allowsUpgrade() {
    return up;
  }

  public boolean allowsDowngrade() {
    return down;
  }
}
