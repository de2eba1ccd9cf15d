package io.dure.admin;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.IpNetwork;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** An operation on resources, as a user types it. It becomes an ACL with a principal and a host. */
public record Grant(AclOperation operation, ResourcePattern resource) {
  /** What a producer or consumer does with a resource. READ and WRITE imply DESCRIBE. */
  public enum Use {
    READ(AclOperation.READ, ResourceType.TOPIC),
    WRITE(AclOperation.WRITE, ResourceType.TOPIC),
    GROUP(AclOperation.READ, ResourceType.GROUP),
    TRANSACTIONAL_ID(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID);

    public final AclOperation operation;
    public final ResourceType type;

    Use(AclOperation operation, ResourceType type) {
      this.operation = operation;
      this.type = type;
    }
  }

  /** Returns the grants for the names of each use, and all permissions for an administrator. */
  public static List<Grant> of(Function<Use, List<String>> names, boolean isAdmin) {
    List<Grant> grants = new ArrayList<>();
    for (Use use : Use.values()) {
      names.apply(use).forEach(it -> grants.add(new Grant(use.operation, pattern(use.type, it))));
    }
    if (isAdmin) {
      for (ResourceType type : ResourceType.values()) {
        grants.add(new Grant(AclOperation.ALL, pattern(type, ResourcePattern.ANY_NAME)));
      }
    }
    return grants;
  }

  public Acl acl(String principal, String host, PermissionType permission) {
    return new Acl(resource, principal, host, operation, permission);
  }

  /** Parses a resource name. A trailing {@code *} makes it a prefixed pattern. */
  public static ResourcePattern pattern(ResourceType type, String name) {
    if (type == ResourceType.CLUSTER) {
      return ResourcePattern.literal(type, ResourceType.CLUSTER_NAME);
    }
    return name.length() > 1 && name.endsWith(ResourcePattern.ANY_NAME)
        ? ResourcePattern.prefixed(type, name.substring(0, name.length() - 1))
        : ResourcePattern.literal(type, name);
  }

  /** Returns whether the pattern has characters that no topic name can have. */
  public static boolean isInvalidTopic(ResourcePattern pattern) {
    return pattern.type() == ResourceType.TOPIC
        && !pattern.equals(ResourcePattern.literal(pattern.type(), ResourcePattern.ANY_NAME))
        && !pattern.name().matches("[a-zA-Z0-9._-]+");
  }

  /** Returns whether the text has a principal's type, as in {@code User:NAME}. */
  public static boolean isPrincipal(String text) {
    return text.matches("[A-Z][A-Za-z]*:.+");
  }

  /**
   * Returns a network unchanged, or an IP address in canonical form, because brokers compare
   * addresses as strings. Returns empty for any other text; a host name is not resolved.
   */
  public static Optional<String> host(String text) {
    if (IpNetwork.isCidr(text) && IpNetwork.parse(text).isPresent()) {
      return Optional.of(text);
    }
    try {
      return Optional.of(InetAddress.ofLiteral(text).getHostAddress());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
