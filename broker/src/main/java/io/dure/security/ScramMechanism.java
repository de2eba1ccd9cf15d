package io.dure.security;

import java.util.Arrays;
import java.util.Optional;

/** The hash function of a SCRAM login. The codes are Kafka's, in requests as in our records. */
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

  /** The mechanism's name in SASL and in {@code sasl.enabled.mechanisms}. */
  public String saslName() {
    return saslName;
  }

  public static Optional<ScramMechanism> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }

  public static Optional<ScramMechanism> find(String saslName) {
    return Arrays.stream(values()).filter(each -> each.saslName.equals(saslName)).findFirst();
  }
}
