package io.dure.cli.security;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;

/** Converts ACLs to and from the Admin client's types. */
public final class AclBindings {
  private AclBindings() {}

  /** Converts a binding. Returns empty if it uses a type that this release does not know. */
  public static Optional<Acl> acl(AclBinding binding) {
    AccessControlEntry entry = binding.entry();
    Optional<ResourceType> type = ResourceType.find(binding.pattern().resourceType().code());
    Optional<PatternType> patternType = PatternType.find(binding.pattern().patternType().code());
    Optional<AclOperation> operation = AclOperation.find(entry.operation().code());
    Optional<PermissionType> permission = PermissionType.find(entry.permissionType().code());
    if (type.isEmpty() || patternType.isEmpty() || operation.isEmpty() || permission.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Acl(
            new ResourcePattern(type.get(), patternType.get(), binding.pattern().name()),
            entry.principal(),
            entry.host(),
            operation.get(),
            permission.get()));
  }

  public static AclBinding binding(Acl acl) {
    ResourcePattern resource = acl.resource();
    return new AclBinding(
        new org.apache.kafka.common.resource.ResourcePattern(
            org.apache.kafka.common.resource.ResourceType.fromCode((byte) resource.type().code()),
            resource.name(),
            org.apache.kafka.common.resource.PatternType.fromCode(
                (byte) resource.patternType().code())),
        new AccessControlEntry(
            acl.principal(),
            acl.host(),
            org.apache.kafka.common.acl.AclOperation.fromCode((byte) acl.operation().code()),
            AclPermissionType.fromCode((byte) acl.permission().code())));
  }
}
