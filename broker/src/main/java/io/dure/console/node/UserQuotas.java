package io.dure.console.node;

/** The client quotas of this broker, as they apply to users of the console. Thread-safe. */
public interface UserQuotas {
  /** The quantity that a quota limits. */
  enum Kind {
    PRODUCE("producer_byte_rate"),
    CONSUME("consumer_byte_rate"),
    PARTITIONS("controller_mutation_rate");

    private final String key;

    Kind(String key) {
      this.key = key;
    }

    /** Returns Kafka's name of the quota. */
    public String key() {
      return key;
    }
  }

  /**
   * Returns how long the user is throttled, or 0 if the user is within the quota.
   *
   * @param principal the principal in Kafka's notation
   */
  long waitMs(Kind kind, String principal);

  /** Counts bytes or partitions that the user has used. */
  void count(Kind kind, String principal, long amount);
}
