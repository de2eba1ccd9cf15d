package io.dure.config;

/**
 * Thrown for a value that its type does not allow. The message contains only the reason; {@link
 * Setting} adds the key and the value.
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

  /** Returns the reason in Kafka's wording, for responses to clients. */
  String kafkaReason() {
    return kafkaReason;
  }
}
