package io.dure.broker.security;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.IpNetwork;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Optional;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;

/** Parses the ACLs in CreateAcls requests, using Kafka's error messages. */
final class AclCreations {
  private static final int ANY = 1;
  private static final int MATCH = 2;

  private AclCreations() {}

  /** Returns the reason the ACL is invalid, or empty if it is valid. */
  static Optional<String> validate(AclCreation acl) {
    if (acl.resourceType() == ResourceType.CLUSTER.code()
        && !acl.resourceName().equals(ResourceType.CLUSTER_NAME)) {
      return Optional.of(
          "The only valid name for the CLUSTER resource is " + ResourceType.CLUSTER_NAME);
    }
    if (acl.resourceName().isEmpty()) {
      return Optional.of("Invalid empty resource name");
    }
    if (ResourceType.find(acl.resourceType()).isEmpty()) {
      return Optional.of("Invalid resourceType " + name(acl.resourceType()));
    }
    if (PatternType.find(acl.resourcePatternType()).isEmpty()) {
      return Optional.of(
          "Invalid patternType "
              + (acl.resourcePatternType() == MATCH ? "MATCH" : name(acl.resourcePatternType())));
    }
    if (AclOperation.find(acl.operation()).isEmpty()) {
      return Optional.of("Invalid operation " + name(acl.operation()));
    }
    if (PermissionType.find(acl.permissionType()).isEmpty()) {
      return Optional.of("Invalid permissionType " + name(acl.permissionType()));
    }
    if (!acl.principal().contains(":")) {
      return Optional.of(
          "Could not parse principal from `%s` (no colon is present separating the principal type from the principal name)"
              .formatted(acl.principal()));
    }
    if (acl.host().isEmpty()) {
      return Optional.of("Host pattern cannot be null or empty");
    }
    return IpNetwork.isCidr(acl.host()) && IpNetwork.parse(acl.host()).isEmpty()
        ? Optional.of(
            "Invalid CIDR notation '%.200s': expected an IPv4 address with /0 to /32, or an IPv6 address with /0 to /128"
                .formatted(acl.host()))
        : Optional.empty();
  }

  private static String name(int code) {
    return code == ANY ? "ANY" : "UNKNOWN";
  }

  /** Converts a creation to an ACL. The creation must have passed {@link #validate}. */
  static Acl read(AclCreation acl) {
    return new Acl(
        new ResourcePattern(
            ResourceType.find(acl.resourceType()).orElseThrow(),
            PatternType.find(acl.resourcePatternType()).orElseThrow(),
            acl.resourceName()),
        acl.principal(),
        acl.host(),
        AclOperation.find(acl.operation()).orElseThrow(),
        PermissionType.find(acl.permissionType()).orElseThrow());
  }
}
