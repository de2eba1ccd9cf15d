package io.dure.security;

import java.util.Arrays;
import java.util.Optional;

/**
 * An operation that a client performs on a resource. Requests and metadata records both use Kafka's
 * codes.
 */
public enum AclOperation {
  /** All operations. Valid only in ACLs. */
  ALL(2),
  READ(3),
  WRITE(4),
  CREATE(5),
  DELETE(6),
  ALTER(7),
  DESCRIBE(8),
  CLUSTER_ACTION(9),
  DESCRIBE_CONFIGS(10),
  ALTER_CONFIGS(11),
  IDEMPOTENT_WRITE(12),
  CREATE_TOKENS(13),
  DESCRIBE_TOKENS(14),
  TWO_PHASE_COMMIT(15);

  private final int code;

  AclOperation(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Returns the operation with this code. Returns empty for unknown codes and for ANY, which only
   * filters use.
   */
  public static Optional<AclOperation> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }
}
