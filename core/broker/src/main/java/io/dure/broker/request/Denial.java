package io.dure.broker.request;

import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * The error returned to a client that lacks a permission, or whose admin request has failed.
 *
 * @param text Kafka's error message, followed by the operation that an ACL must allow
 * @param isPartial whether the request failed after it may have changed something
 */
public record Denial(WireError error, String text, boolean isPartial) {
  public Denial(WireError error, String text) {
    this(error, text, false);
  }

  /** Returns the denial, or empty if the client may perform the operation. */
  public static Optional<Denial> of(
      Access access, AclOperation operation, ResourceType type, String name) {
    return access.allows(operation, type, name)
        ? Optional.empty()
        : Optional.of(missingPermission(operation, type));
  }

  /** Calls {@link #of} for the cluster resource. */
  public static Optional<Denial> onCluster(Access access, AclOperation operation) {
    return of(access, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * Denies a request that grants lasting access to a secure cluster unless the client has
   * authenticated. Anonymous clients are super users while {@code ssl.allow.plaintext} is set, and
   * every connection without TLS is anonymous.
   */
  public static Optional<Denial> ifAnonymous(RequestContext context) {
    return context.principal().equals(Request.ANONYMOUS)
        ? Optional.of(
            new Denial(
                WireError.CLUSTER_AUTHORIZATION_FAILED,
                "Cluster authorization failed: on a secure cluster this request requires"
                    + " authentication over TLS. Use --command-config with client/admin.properties"
                    + " from the first broker's data directory."))
        : Optional.empty();
  }

  static Denial missingPermission(AclOperation operation, ResourceType type) {
    return switch (type) {
      case TOPIC ->
          missingPermission(WireError.TOPIC_AUTHORIZATION_FAILED, "Topic", operation, "topic");
      case GROUP ->
          missingPermission(WireError.GROUP_AUTHORIZATION_FAILED, "Group", operation, "group");
      case CLUSTER ->
          missingPermission(
              WireError.CLUSTER_AUTHORIZATION_FAILED, "Cluster", operation, "cluster");
      case TRANSACTIONAL_ID ->
          missingPermission(
              WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
              "Transactional Id",
              operation,
              "transactional ID");
      case DELEGATION_TOKEN, USER ->
          missingPermission(
              WireError.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
              "Delegation Token",
              operation,
              "delegation token or its user");
    };
  }

  private static Denial missingPermission(
      WireError error, String subject, AclOperation operation, String resource) {
    return new Denial(
        error,
        "%s authorization failed: %s permission is required on the %s."
            .formatted(subject, operation, resource));
  }
}
