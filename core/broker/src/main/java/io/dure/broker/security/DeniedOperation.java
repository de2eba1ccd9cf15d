package io.dure.broker.security;

import io.dure.security.AclOperation;
import io.dure.security.Decision;
import io.dure.security.ResourceType;

/**
 * An operation that was denied to a client one or more times.
 *
 * @param decision the rule that applied most recently
 * @param times the number of denials since {@code firstMs}
 * @param firstMs in milliseconds since the epoch, as is {@code lastMs}
 */
public record DeniedOperation(
    Subject subject, Decision decision, long times, long firstMs, long lastMs) {
  /**
   * The client, operation and resource of a denial.
   *
   * @param principal in Kafka's notation
   * @param host the client's IP address
   * @param name the resource name, truncated if it exceeds the maximum length of a topic name
   */
  public record Subject(
      String principal, String host, AclOperation operation, ResourceType type, String name) {
    private static final int MAX_NAME_CHARS = 250;

    public Subject {
      if (name.length() > MAX_NAME_CHARS) {
        name = name.substring(0, MAX_NAME_CHARS) + "…";
      }
    }
  }

  static DeniedOperation first(Subject subject, Decision decision, long wallMs) {
    return new DeniedOperation(subject, decision, 1, wallMs, wallMs);
  }

  DeniedOperation again(Decision now, long wallMs) {
    return new DeniedOperation(subject, now, times + 1, firstMs, wallMs);
  }
}
