package io.dure.net.login;

import io.dure.security.ScramMechanism;
import java.util.Arrays;
import java.util.Optional;

/** A SASL mechanism. */
public enum Mechanism {
  SCRAM_SHA_512("SCRAM-SHA-512", Optional.of(ScramMechanism.SHA_512)),
  SCRAM_SHA_256("SCRAM-SHA-256", Optional.of(ScramMechanism.SHA_256)),
  PLAIN("PLAIN", Optional.empty()),
  OAUTHBEARER("OAUTHBEARER", Optional.empty());

  private final String saslName;

  @SuppressWarnings("ImmutableEnumChecker") // an Optional of an enum is immutable
  private final Optional<ScramMechanism> scram;

  Mechanism(String saslName, Optional<ScramMechanism> scram) {
    this.saslName = saslName;
    this.scram = scram;
  }

  /** Returns the name used in SASL and in Kafka's settings. */
  public String saslName() {
    return saslName;
  }

  /** Returns the hash function, or empty if this is not a SCRAM mechanism. */
  Optional<ScramMechanism> scram() {
    return scram;
  }

  public static Optional<Mechanism> find(String saslName) {
    return Arrays.stream(values()).filter(each -> each.saslName.equals(saslName)).findFirst();
  }
}
