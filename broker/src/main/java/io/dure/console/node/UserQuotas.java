package io.dure.console.node;

/** The client quotas of this broker, as they apply to users of the console. Thread-safe. */
public interface UserQuotas {
  /** What a quota limits. */
  enum Kind {
    PRODUCE("producer_byte_rate"),
    CONSUME("consumer_byte_rate"),
    PARTITIONS("controller_mutation_rate");

    private final String key;

    Kind(String key) {
      this.key = key;
    }

    /** The quota's name in Kafka. */
    public String key() {
      return key;
    }
  }

  /**
   * Returns how long the user has to wait before using more; 0 within the quota.
   *
   * @param principal in Kafka's notation
   */
  long waitMs(Kind kind, String principal);

  /** Counts bytes or partitions that the user has used. */
  void count(Kind kind, String principal, long amount);
}
