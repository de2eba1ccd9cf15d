package io.dure.broker.quota;

/** What a quota limits. */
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

  /** The quota's name in Kafka. */
  public String key() {
    return key;
  }
}
