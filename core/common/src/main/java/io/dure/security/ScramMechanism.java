package io.dure.security;

import java.util.Arrays;
import java.util.Optional;

/**
 * A SCRAM mechanism, identified by its hash function. Requests and metadata records both use
 * Kafka's codes.
 */
public enum ScramMechanism {
  SHA_256(1, "SCRAM-SHA-256"),
  SHA_512(2, "SCRAM-SHA-512");

  private final int code;
  private final String saslName;

  ScramMechanism(int code, String saslName) {
    this.code = code;
    this.saslName = saslName;
  }

  public int code() {
    return code;
  }

  /** Returns the name of the mechanism in SASL and in {@code sasl.enabled.mechanisms}. */
  public String saslName() {
    return saslName;
  }

  public static Optional<ScramMechanism> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }
}
