package io.dure.net;

/** Determines whether the ACLs allow a principal to act as a broker. Thread-safe. */
public interface BrokerAuthorizer {
  /** The result of the ACL check. */
  enum Decision {
    ALLOWED,
    DENIED,
    /**
     * No ACL applies and access is allowed by default, which is not sufficient to act as a broker.
     */
    NO_ACL
  }

  /**
   * @param principal the principal in Kafka's notation
   * @param host the address from which it connects
   */
  Decision mayBeBroker(String principal, String host);
}
