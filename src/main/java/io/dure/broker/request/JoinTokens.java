package io.dure.broker.request;

import io.dure.metadata.JoinTokenImage;
import io.dure.wire.WireError;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Creates, lists and revokes the join tokens of a secure cluster. The methods may block. */
public interface JoinTokens {
  /** A request that cannot be carried out; the message is for the client. */
  final class Rejected extends Exception {
    private static final long serialVersionUID = 1L;

    private final WireError error;

    public Rejected(WireError error, String message) {
      super(message);
      this.error = error;
    }

    public WireError error() {
      return error;
    }
  }

  /** Whether a token that has not expired lets a node join. */
  enum State {
    ACTIVE,
    USED,
    REVOKED,
    /** Another CA has replaced the one that signed it. */
    SUPERSEDED
  }

  /** A recorded token with its state. */
  record Listed(JoinTokenImage token, State state) {}

  /**
   * Returns the text of a new token.
   *
   * @param client principal and address
   */
  String create(int minutes, OptionalInt maxUses, String client) throws Rejected;

  /** The recorded tokens that have not expired. */
  List<Listed> list();

  /**
   * Revokes a token.
   *
   * @param endMs when it expires; needed only if the cluster has no record of it
   * @param client principal and address
   */
  void revoke(String id, OptionalLong endMs, String client) throws Rejected;
}
