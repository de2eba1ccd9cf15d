package io.dure.security;

import java.util.Arrays;
import java.util.Optional;

/** Whether an ACL allows an operation or denies it. The codes are Kafka's. */
public enum PermissionType {
  DENY(2),
  ALLOW(3);

  private final int code;

  PermissionType(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Returns the type with this code. Returns empty for unknown codes and for ANY, which only
   * filters use.
   */
  public static Optional<PermissionType> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }
}
