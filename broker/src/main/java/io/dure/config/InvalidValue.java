package io.dure.config;

/**
 * A value that its type does not allow. The message is the reason alone; {@link Setting} adds the
 * key and the value.
 */
public final class InvalidValue extends ConfigException {
  private static final long serialVersionUID = 1L;

  private final String kafkaReason;

  InvalidValue(String reason) {
    this(reason, reason);
  }

  InvalidValue(String reason, String kafkaReason) {
    super(reason);
    this.kafkaReason = kafkaReason;
  }

  /** The reason in the words of Kafka's brokers, for responses to clients. */
  String kafkaReason() {
    return kafkaReason;
  }
}
