package io.dure.metadata;

/**
 * The recorded state of one join token. The token itself is not stored.
 *
 * @param id derived from the token, and not secret
 * @param endMs the wall clock time at which the token expires
 * @param maxUses {@link #UNLIMITED}, or the number of nodes that may join with it
 * @param creator the principal and address; empty if the creation was not recorded
 */
public record JoinTokenImage(
    String id, long endMs, int maxUses, int uses, boolean revoked, String creator) {
  public static final int UNLIMITED = Integer.MAX_VALUE;

  public boolean isLimited() {
    return maxUses != UNLIMITED;
  }

  public JoinTokenImage usedOnce() {
    return new JoinTokenImage(id, endMs, maxUses, uses + 1, revoked, creator);
  }

  public JoinTokenImage asRevoked() {
    return new JoinTokenImage(id, endMs, maxUses, uses, true, creator);
  }

  public JoinTokenImage createdBy(String principal) {
    return new JoinTokenImage(id, endMs, maxUses, uses, revoked, principal);
  }
}
