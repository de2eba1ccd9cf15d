package io.dure.broker.quota;

import io.dure.metadata.team.Team;
import java.util.Optional;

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

  /** Returns the rate that the members of a team share. */
  Optional<Long> of(Team team) {
    return switch (this) {
      case PRODUCE -> team.limits().produceRate();
      case FETCH -> team.limits().consumeRate();
      case REQUEST_TIME, PARTITIONS, CONNECTIONS -> Optional.empty();
    };
  }

  /** Returns the name of the quota in Kafka. */
  public String key() {
    return key;
  }
}
