package io.dure.broker.quota;

/** The resource that a quota limits. */
public enum QuotaKind {
  PRODUCE("producer_byte_rate"),
  FETCH("consumer_byte_rate"),
  REQUEST_TIME("request_percentage"),
  PARTITIONS("controller_mutation_rate"),
  CONNECTIONS("connection_creation_rate");

  private final String key;

  QuotaKind(String key) {
    this.key = key;
  }

  /** Returns the name of the quota in Kafka. */
  public String key() {
    return key;
  }
}
