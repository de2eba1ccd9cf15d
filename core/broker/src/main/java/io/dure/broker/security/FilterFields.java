package io.dure.broker.security;

import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.jspecify.annotations.Nullable;

/** The ACL filter fields of DescribeAcls and DeleteAcls, using Kafka's codes. */
record FilterFields(
    int resourceType,
    @Nullable String name,
    int patternType,
    @Nullable String principal,
    @Nullable String host,
    int operation,
    int permission) {
  private static final int ANY = 1;

  static FilterFields of(DescribeAclsRequestData request) {
    return new FilterFields(
        request.resourceTypeFilter(),
        request.resourceNameFilter(),
        request.patternTypeFilter(),
        request.principalFilter(),
        request.hostFilter(),
        request.operation(),
        request.permissionType());
  }

  static FilterFields of(DeleteAclsFilter filter) {
    return new FilterFields(
        filter.resourceTypeFilter(),
        filter.resourceNameFilter(),
        filter.patternTypeFilter(),
        filter.principalFilter(),
        filter.hostFilter(),
        filter.operation(),
        filter.permissionType());
  }

  boolean hasUnknownPattern() {
    return (resourceType != ANY && ResourceType.find(resourceType).isEmpty()) || match().isEmpty();
  }

  boolean hasUnknownEntry() {
    return (operation != ANY && AclOperation.find(operation).isEmpty())
        || (permission != ANY && PermissionType.find(permission).isEmpty());
  }

  private Optional<AclFilter.NameMatch> match() {
    return switch (patternType) {
      case 1 -> Optional.of(AclFilter.NameMatch.ANY_TYPE);
      case 2 -> Optional.of(AclFilter.NameMatch.COVERING);
      case 3 -> Optional.of(AclFilter.NameMatch.LITERAL);
      case 4 -> Optional.of(AclFilter.NameMatch.PREFIXED);
      default -> Optional.empty();
    };
  }

  /** Converts the fields to a filter. None of the fields may have an unknown code. */
  AclFilter read() {
    return new AclFilter(
        ResourceType.find(resourceType),
        Optional.ofNullable(name),
        match().orElseThrow(),
        Optional.ofNullable(principal),
        Optional.ofNullable(host),
        AclOperation.find(operation),
        PermissionType.find(permission));
  }
}
