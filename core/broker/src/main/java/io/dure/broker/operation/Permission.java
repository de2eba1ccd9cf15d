package io.dure.broker.operation;

import io.dure.base.Check;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.team.TeamOwner;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The permissions that an operation requires. {@link Operations} checks those that apply to every
 * request. The handler checks those that depend on the contents of the request.
 *
 * @param text the description in the manual
 * @param grants every grant that the text mentions
 * @param onCluster every request requires one of these operations on the cluster, unless the list
 *     is empty
 * @param requiresLogin whether a secure cluster denies anonymous clients regardless of the ACLs
 * @param forOwners decides for the owner of a team that lacks the operations on the cluster
 */
public record Permission(
    String text,
    List<Grant> grants,
    List<AclOperation> onCluster,
    boolean requiresLogin,
    Optional<OwnerRule<Object>> forOwners) {
  public static final Permission NONE = new Permission("None", List.of(), List.of(), false);

  /** The permission for operations that give lasting access to the cluster or its records. */
  public static final Permission ADMINISTRATOR =
      new Permission(
          "ALTER on the cluster as an authenticated user",
          cluster(AclOperation.ALTER).grants(),
          List.of(AclOperation.ALTER),
          true);

  /** An operation on a type of resource. */
  public record Grant(AclOperation operation, ResourceType type) {}

  /** Decides whether the owner of a team may send a request. */
  @FunctionalInterface
  public interface OwnerRule<Q> {
    /** Returns why it may not, or empty if it may. */
    Optional<String> obstacle(TeamOwner owner, Q request);
  }

  private Permission(
      String text, List<Grant> grants, List<AclOperation> onCluster, boolean requiresLogin) {
    this(text, grants, onCluster, requiresLogin, Optional.empty());
  }

  public static Permission cluster(AclOperation operation) {
    return of(ResourceType.CLUSTER, "cluster", operation);
  }

  public static Permission topic(AclOperation... operations) {
    return of(ResourceType.TOPIC, "topic", operations);
  }

  public static Permission group(AclOperation... operations) {
    return of(ResourceType.GROUP, "group", operations);
  }

  public static Permission transaction(AclOperation operation) {
    return of(ResourceType.TRANSACTIONAL_ID, "transactional ID", operation);
  }

  private static Permission of(ResourceType type, String resource, AclOperation... operations) {
    return new Permission(
        Stream.of(operations).map(Enum::name).collect(Collectors.joining(", "))
            + " on the "
            + resource,
        Stream.of(operations).map(it -> new Grant(it, type)).toList(),
        type == ResourceType.CLUSTER ? List.of(operations) : List.of(),
        false);
  }

  /** Adds permissions that the handler checks. */
  public Permission and(Permission other) {
    Check.that(other.onCluster.isEmpty(), "the permission on the cluster must be the first");
    return new Permission(
        text + "; " + other.text, concat(grants, other.grants), onCluster, requiresLogin);
  }

  /** Adds an alternative. The handler checks both, unless both are on the cluster. */
  public Permission or(Permission other) {
    boolean isCentral = !onCluster.isEmpty() && !other.onCluster.isEmpty();
    return new Permission(
        text + " or " + other.text,
        concat(grants, other.grants),
        isCentral ? concat(onCluster, other.onCluster) : List.of(),
        requiresLogin || other.requiresLogin);
  }

  /** Restricts the permission to some requests, so that the handler must check it. */
  public Permission when(String condition) {
    return new Permission(text + " (" + condition + ")", grants, List.of(), requiresLogin);
  }

  /** Also lets the owner of a team send some requests. This must be the last addition. */
  public <Q> Permission orOwner(Class<Q> type, OwnerRule<Q> rule) {
    return new Permission(
        text + ", or an [owner](../secure/teams.md#owners) within its team",
        grants,
        onCluster,
        requiresLogin,
        Optional.of((owner, request) -> rule.obstacle(owner, type.cast(request))));
  }

  /** Returns the denial if the client may not send any request of the operation. */
  Optional<Denial> denial(RequestContext context, boolean isSecure) {
    Access access = context.access();
    // A denial is logged only for the last alternative.
    Optional<Denial> denial =
        onCluster.isEmpty()
                || onCluster.subList(0, onCluster.size() - 1).stream()
                    .anyMatch(access::allowsQuietlyOnCluster)
            ? Optional.empty()
            : Denial.onCluster(access, onCluster.getLast());
    boolean needsLogin = requiresLogin && isSecure && !context.isFromNode();
    return needsLogin ? denial.or(() -> Denial.ifAnonymous(context)) : denial;
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
