package io.dure.net;

/** Whom the access lists allow to act as a broker. Callable from any thread. */
public interface BrokerRights {
  /** What the access lists say. */
  enum Answer {
    YES,
    NO,
    /** Nothing, and then everybody may do everything. That is not enough to make a broker. */
    UNSAID
  }

  /**
   * @param principal in Kafka's notation
   * @param host the address from which it connects
   */
  Answer mayBeBroker(String principal, String host);
}
