package io.dure.security;

import java.util.Arrays;
import java.util.Optional;

/** How the name in an ACL selects resources. The codes are Kafka's. */
public enum PatternType {
  /** The resource of that name; the name {@link ResourcePattern#ANY_NAME} selects all. */
  LITERAL(3),
  /** All resources whose names begin with it. */
  PREFIXED(4);

  private final int code;

  PatternType(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** Empty for any other code, ANY and MATCH of filters included. */
  public static Optional<PatternType> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }
}
