package io.dure.broker.request;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * What a client is told that lacks a right.
 *
 * @param text Kafka's words, and the operation that an access list has to allow
 */
public record Denial(WireError error, String text) {
  /** Empty if the client may perform the operation. */
  public static Optional<Denial> of(
      Access access, AclOperation operation, ResourceType type, String name) {
    return access.allows(operation, type, name)
        ? Optional.empty()
        : Optional.of(lacking(operation, type));
  }

  /** {@link #of} for the cluster itself. */
  public static Optional<Denial> onCluster(Access access, AclOperation operation) {
    return of(access, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * Denies a request that grants lasting access to a secure cluster unless the client has logged
   * in. Anonymous clients are super users while {@code ssl.allow.plaintext} is set, and every
   * connection without TLS is anonymous.
   */
  public static Optional<Denial> ifAnonymous(RequestContext context) {
    return context.principal().equals(Request.ANONYMOUS)
        ? Optional.of(
            new Denial(
                WireError.CLUSTER_AUTHORIZATION_FAILED,
                "Cluster authorization failed: on a secure cluster this request needs a login over"
                    + " TLS. Use --command-config with client/admin.properties from the first"
                    + " node's data directory."))
        : Optional.empty();
  }

  private static Denial lacking(AclOperation operation, ResourceType type) {
    return switch (type) {
      case TOPIC -> lacking(WireError.TOPIC_AUTHORIZATION_FAILED, "Topic", operation, "topic");
      case GROUP -> lacking(WireError.GROUP_AUTHORIZATION_FAILED, "Group", operation, "group");
      case CLUSTER ->
          lacking(WireError.CLUSTER_AUTHORIZATION_FAILED, "Cluster", operation, "cluster");
      case TRANSACTIONAL_ID ->
          lacking(
              WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
              "Transactional Id",
              operation,
              "transactional id");
      case DELEGATION_TOKEN, USER ->
          lacking(
              WireError.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
              "Delegation Token",
              operation,
              "delegation token or its user");
    };
  }

  private static Denial lacking(
      WireError error, String subject, AclOperation operation, String resource) {
    return new Denial(
        error,
        "%s authorization failed: you need %s on the %s.".formatted(subject, operation, resource));
  }
}
