package io.dure.console.security;

import io.dure.admin.AclFields;
import io.dure.admin.Grant;
import io.dure.http.Query;
import io.dure.http.Query.InvalidQueryException;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads ACLs from the parameters of a request. A single ACL is given by the {@link AclFields}. The
 * parameters {@code read}, {@code write}, {@code group}, {@code transactionalId} and {@code admin}
 * correspond to the options of {@code dure acl add}.
 */
final class AclParameters {
  private static final int MAX_ACLS = 100;
  private static final int MAX_NAME_CHARS = 1_024;

  private AclParameters() {}

  /** Returns one ACL without validating it, because other tools can store any ACL. */
  static Acl exact(Query query) {
    return single(query, query.required("principal"), query.value("host").orElse(Acl.ANY_HOST));
  }

  /** Returns at least one valid ACL. */
  static List<Acl> toAdd(Query query) {
    String principal = query.required("principal");
    if (!Grant.isPrincipal(principal) || principal.length() > MAX_NAME_CHARS) {
      throw new InvalidQueryException(
          "the principal must have the form User:NAME and at most %d characters"
              .formatted(MAX_NAME_CHARS));
    }
    String host =
        query
            .value("host")
            .filter(it -> !it.equals(Acl.ANY_HOST))
            .map(AclParameters::address)
            .orElse(Acl.ANY_HOST);
    List<Acl> acls = new ArrayList<>(ofTasks(query, principal, host, permission(query)));
    if (query.value("operation").isPresent()) {
      acls.add(single(query, principal, host));
    }
    if (acls.isEmpty()) {
      throw new InvalidQueryException("specify at least one permission, such as a topic to read");
    }
    return validated(acls);
  }

  /** Returns the ACLs that are granted together with a new user; possibly none. */
  static List<Acl> ofNewUser(Query query, String principal) {
    return validated(ofTasks(query, principal, Acl.ANY_HOST, PermissionType.ALLOW));
  }

  private static Acl single(Query query, String principal, String host) {
    ResourceType type = constant(ResourceType.class, "type", query.required("type"));
    String name =
        type == ResourceType.CLUSTER
            ? query.value("name").orElse(ResourceType.CLUSTER_NAME)
            : query.required("name");
    return new Acl(
        new ResourcePattern(
            type,
            constant(PatternType.class, "pattern", query.value("pattern").orElse("LITERAL")),
            name),
        principal,
        host,
        constant(AclOperation.class, "operation", query.required("operation")),
        permission(query));
  }

  private static PermissionType permission(Query query) {
    return constant(PermissionType.class, "permission", query.value("permission").orElse("ALLOW"));
  }

  private static List<Acl> ofTasks(
      Query query, String principal, String host, PermissionType permission) {
    return Grant.of(use -> names(query, use), query.flag("admin")).stream()
        .map(it -> it.acl(principal, host, permission))
        .toList();
  }

  private static List<String> names(Query query, Grant.Use use) {
    return switch (use) {
      case READ -> topics(query, "read");
      case WRITE -> topics(query, "write");
      case GROUP -> query.value("group").stream().toList();
      case TRANSACTIONAL_ID -> query.value("transactionalId").stream().toList();
    };
  }

  private static List<String> topics(Query query, String name) {
    return Stream.of(query.value(name).orElse("").split("[\\s,]+", -1))
        .filter(topic -> !topic.isEmpty())
        .toList();
  }

  private static List<Acl> validated(List<Acl> acls) {
    if (acls.size() > MAX_ACLS) {
      throw new InvalidQueryException(
          "a request can add at most %d ACLs; use a prefix such as orders*".formatted(MAX_ACLS));
    }
    acls.forEach(AclParameters::validate);
    return acls.stream().distinct().toList();
  }

  private static void validate(Acl acl) {
    ResourcePattern resource = acl.resource();
    ResourceType type = resource.type();
    if (resource.name().length() > MAX_NAME_CHARS) {
      throw new InvalidQueryException(
          "a resource name can have at most %d characters".formatted(MAX_NAME_CHARS));
    }
    if (Grant.isInvalidTopic(resource)) {
      throw new InvalidQueryException(
          "invalid topic name %s; use letters, digits, '.', '_' and '-', and a trailing * for a prefix"
              .formatted(resource.name()));
    }
    if (acl.operation() != AclOperation.ALL && !type.operations().contains(acl.operation())) {
      throw new InvalidQueryException(
          "%s is not an operation on a %s resource; use ALL or one of %s"
              .formatted(acl.operation(), type, type.operations()));
    }
  }

  private static String address(String text) {
    return Grant.host(text)
        .orElseThrow(() ->
            new InvalidQueryException(
                "the host must be an IP address or a network such as 10.0.0.0/8, but is " + text));
  }

  private static <E extends Enum<E>> E constant(Class<E> type, String name, String value) {
    Set<E> all = EnumSet.allOf(type);
    return all.stream()
        .filter(each -> each.name().equals(value))
        .findFirst()
        .orElseThrow(() ->
            new InvalidQueryException(
                "the parameter %s must be one of %s, but is %s".formatted(name, all, value)));
  }
}
