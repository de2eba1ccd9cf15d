package io.dure.security;

import java.util.Arrays;
import java.util.Optional;

/** The way in which the name in an ACL matches resources. The codes are Kafka's. */
public enum PatternType {
  /**
   * Matches the resource with this name; {@link ResourcePattern#ANY_NAME} matches all resources.
   */
  LITERAL(3),
  /** Matches all resources whose names start with this name. */
  PREFIXED(4);

  private final int code;

  PatternType(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Returns the type with this code. Returns empty for unknown codes and for ANY and MATCH, which
   * only filters use.
   */
  public static Optional<PatternType> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }
}
