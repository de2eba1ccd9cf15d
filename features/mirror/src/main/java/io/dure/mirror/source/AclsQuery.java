package io.dure.mirror.source;

import io.dure.mirror.link.SourceResult;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.IpNetwork;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.ApiKeys;

/** Reads the ACLs of a source. */
final class AclsQuery {
  private static final byte ANY = 1;

  /** Bounds the descriptions, which repeat the name of their resource. */
  private static final int MAX_UNSUPPORTED = 10_000;

  private AclsQuery() {}

  static SourceRequests.Query<Source.Acls> all() {
    return new SourceRequests.Query<>(
        ApiKeys.DESCRIBE_ACLS,
        1,
        3,
        _ ->
            new DescribeAclsRequestData()
                .setResourceTypeFilter(ANY)
                .setResourceNameFilter(null)
                .setPatternTypeFilter(ANY)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY),
        response -> read((DescribeAclsResponseData) response.body()));
  }

  private static SourceResult<Source.Acls> read(DescribeAclsResponseData response) {
    if (response.errorCode() == WireError.SECURITY_DISABLED.code()) {
      return new SourceResult.Ok<>(new Source.Acls(false, List.of(), List.of()));
    }
    if (response.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(response.errorCode(), "DESCRIBE on the cluster");
    }
    var acls = new LinkedHashSet<Acl>();
    var unsupported = new ArrayList<String>();
    for (DescribeAclsResource resource : response.resources()) {
      Optional<ResourcePattern> pattern = pattern(resource);
      for (AclDescription entry : resource.acls()) {
        pattern
            .flatMap(it -> acl(it, entry))
            .ifPresentOrElse(acls::add, () -> unsupported.add(describe(resource, entry)));
        if (unsupported.size() > MAX_UNSUPPORTED) {
          return SourceErrors.tooMuch("unsupported ACLs");
        }
      }
    }
    return new SourceResult.Ok<>(
        new Source.Acls(true, List.copyOf(acls), List.copyOf(unsupported)));
  }

  private static Optional<ResourcePattern> pattern(DescribeAclsResource resource) {
    String name = resource.resourceName();
    return ResourceType.find(resource.resourceType())
        .filter(type ->
            type == ResourceType.CLUSTER ? name.equals(ResourceType.CLUSTER_NAME) : !name.isEmpty())
        .flatMap(type ->
            PatternType.find(resource.patternType())
                .map(it -> new ResourcePattern(type, it, name)));
  }

  private static Optional<Acl> acl(ResourcePattern pattern, AclDescription entry) {
    String host = entry.host();
    if (!entry.principal().contains(":")
        || host.isEmpty()
        || (IpNetwork.isCidr(host) && IpNetwork.parse(host).isEmpty())) {
      return Optional.empty();
    }
    return AclOperation.find(entry.operation())
        .flatMap(operation ->
            PermissionType.find(entry.permissionType())
                .map(permission ->
                    new Acl(pattern, entry.principal(), host, operation, permission)));
  }

  private static String describe(DescribeAclsResource resource, AclDescription entry) {
    return "%s %s for %s from %s on %s %s '%s'"
        .formatted(
            name(PermissionType.find(entry.permissionType()), "permission", entry.permissionType()),
            name(AclOperation.find(entry.operation()), "operation", entry.operation()),
            SourceErrors.quote(entry.principal()),
            SourceErrors.quote(entry.host()),
            name(PatternType.find(resource.patternType()), "pattern type", resource.patternType()),
            name(
                ResourceType.find(resource.resourceType()),
                "resource type",
                resource.resourceType()),
            SourceErrors.quote(resource.resourceName()));
  }

  private static String name(Optional<? extends Enum<?>> known, String kind, byte code) {
    return known.isPresent() ? known.get().name() : "(" + kind + " " + code + ")";
  }
}
