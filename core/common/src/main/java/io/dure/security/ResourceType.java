package io.dure.security;

import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CLUSTER_ACTION;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.CREATE_TOKENS;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.DESCRIBE_TOKENS;
import static io.dure.security.AclOperation.IDEMPOTENT_WRITE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.TWO_PHASE_COMMIT;
import static io.dure.security.AclOperation.WRITE;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A type of resource that ACLs protect. The codes are Kafka's. */
public enum ResourceType {
  TOPIC(2, READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS),
  GROUP(3, READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
  CLUSTER(
      4,
      CREATE,
      CLUSTER_ACTION,
      DESCRIBE_CONFIGS,
      ALTER_CONFIGS,
      IDEMPOTENT_WRITE,
      ALTER,
      DESCRIBE),
  TRANSACTIONAL_ID(5, DESCRIBE, WRITE, TWO_PHASE_COMMIT),
  DELEGATION_TOKEN(6, DESCRIBE),
  USER(7, CREATE_TOKENS, DESCRIBE_TOKENS);

  /** The name of the only resource of the type {@link #CLUSTER}. */
  public static final String CLUSTER_NAME = "kafka-cluster";

  private final int code;

  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  private final List<AclOperation> operations;

  ResourceType(int code, AclOperation... operations) {
    this.code = code;
    this.operations = List.of(operations);
  }

  public int code() {
    return code;
  }

  /** Returns the operations that are valid for resources of this type. */
  public List<AclOperation> operations() {
    return operations;
  }

  /**
   * Returns the type with this code. Returns empty for unknown codes and for ANY, which only
   * filters use.
   */
  public static Optional<ResourceType> find(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
  }
}
