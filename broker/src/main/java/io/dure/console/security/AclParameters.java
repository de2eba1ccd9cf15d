package io.dure.console.security;

import io.dure.base.JsonWriter;
import io.dure.console.http.Query;
import io.dure.console.http.Query.InvalidQueryException;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.IpNetwork;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads ACLs from the parameters of a request. A single ACL is given by the fields that {@link
 * #write} produces. The parameters {@code read}, {@code write}, {@code group}, {@code
 * transactionalId} and {@code admin} correspond to the options of {@code dure acl add}.
 */
public final class AclParameters {
  private static final int MAX_ACLS = 100;
  private static final int MAX_NAME_CHARS = 1_024;

  private AclParameters() {}

  /** Writes the fields of an ACL into an open JSON object. */
  public static JsonWriter write(JsonWriter json, Acl acl) {
    return json.put("principal", acl.principal())
        .put("permission", acl.permission().name())
        .put("operation", acl.operation().name())
        .put("type", acl.resource().type().name())
        .put("pattern", acl.resource().patternType().name())
        .put("name", acl.resource().name())
        .put("host", acl.host());
  }

  /** Returns one ACL without validating it, because other tools can store any ACL. */
  static Acl exact(Query query) {
    return single(query, query.required("principal"), query.value("host").orElse(Acl.ANY_HOST));
  }

  /** Returns at least one valid ACL. */
  static List<Acl> toAdd(Query query) {
    String principal = query.required("principal");
    if (!isPrincipal(principal) || principal.length() > MAX_NAME_CHARS) {
      throw new InvalidQueryException(
          "the principal must have the form User:NAME and at most %d characters"
              .formatted(MAX_NAME_CHARS));
    }
    String host = address(query.value("host").orElse(Acl.ANY_HOST));
    List<Acl> acls = ofTasks(query, principal, host, permission(query));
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

  static boolean isPrincipal(String text) {
    return text.matches("[A-Z][A-Za-z]*:.+");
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

  private record Grant(AclOperation operation, ResourceType type, String name) {}

  private static List<Acl> ofTasks(
      Query query, String principal, String host, PermissionType permission) {
    List<Grant> grants = new ArrayList<>();
    topics(query, "read")
        .forEach(name -> grants.add(new Grant(AclOperation.READ, ResourceType.TOPIC, name)));
    topics(query, "write")
        .forEach(name -> grants.add(new Grant(AclOperation.WRITE, ResourceType.TOPIC, name)));
    query
        .value("group")
        .ifPresent(name -> grants.add(new Grant(AclOperation.READ, ResourceType.GROUP, name)));
    query
        .value("transactionalId")
        .ifPresent(
            name -> grants.add(new Grant(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, name)));
    if (query.flag("admin")) {
      for (ResourceType type : ResourceType.values()) {
        grants.add(new Grant(AclOperation.ALL, type, ResourcePattern.ANY_NAME));
      }
    }
    List<Acl> acls = new ArrayList<>();
    grants.forEach(
        it -> acls.add(new Acl(pattern(it), principal, host, it.operation(), permission)));
    return acls;
  }

  private static Stream<String> topics(Query query, String name) {
    return Stream.of(query.value(name).orElse("").split("[\\s,]+", -1))
        .filter(topic -> !topic.isEmpty());
  }

  /** As on the command line, a trailing asterisk denotes a prefix. */
  private static ResourcePattern pattern(Grant grant) {
    String name = grant.name();
    if (grant.type() == ResourceType.CLUSTER) {
      return ResourcePattern.literal(grant.type(), ResourceType.CLUSTER_NAME);
    }
    return name.length() > 1 && name.endsWith(ResourcePattern.ANY_NAME)
        ? ResourcePattern.prefixed(grant.type(), name.substring(0, name.length() - 1))
        : ResourcePattern.literal(grant.type(), name);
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
    if (type == ResourceType.TOPIC
        && !resource.equals(ResourcePattern.literal(type, ResourcePattern.ANY_NAME))
        && !resource.name().matches("[a-zA-Z0-9._-]+")) {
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

  /** Returns an address in canonical form, because brokers compare addresses as strings. */
  private static String address(String text) {
    if (text.equals(Acl.ANY_HOST)
        || (IpNetwork.isCidr(text) && IpNetwork.parse(text).isPresent())) {
      return text;
    }
    try {
      return InetAddress.ofLiteral(text).getHostAddress();
    } catch (IllegalArgumentException _) {
      throw new InvalidQueryException(
          "the host must be an IP address or a network such as 10.0.0.0/8, but is " + text);
    }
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
