package io.dure.broker.security;

import io.dure.broker.request.BlockingHandler;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.RequestContext;
import io.dure.security.Acl;
import io.dure.security.ResourcePattern;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;

/**
 * DescribeAcls (API key 29): returns the ACLs that match a filter, grouped by resource. The result
 * can be very large, so the handler does not run on the event loop.
 */
public final class DescribeAclsHandler
    implements BlockingHandler<DescribeAclsRequestData, DescribeAclsResponseData> {
  private final Cluster cluster;
  private final boolean hasAuthorizer;

  public DescribeAclsHandler(Cluster cluster, boolean hasAuthorizer) {
    this.cluster = cluster;
    this.hasAuthorizer = hasAuthorizer;
  }

  @Override
  public DescribeAclsResponseData handle(DescribeAclsRequestData request, RequestContext context) {
    if (!hasAuthorizer) {
      return rejected(WireError.SECURITY_DISABLED, "No Authorizer is configured on the broker");
    }
    FilterFields filter = FilterFields.of(request);
    if (filter.hasUnknownPattern()) {
      return rejected(WireError.INVALID_REQUEST, "Unknown patternFilter.");
    }
    return new DescribeAclsResponseData()
        .setResources(
            filter.hasUnknownEntry()
                ? List.of()
                : byResource(cluster.image().acls().matching(filter.read())));
  }

  private static DescribeAclsResponseData rejected(WireError error, String reason) {
    return new DescribeAclsResponseData().setErrorCode(error.code()).setErrorMessage(reason);
  }

  private static List<DescribeAclsResource> byResource(List<Acl> acls) {
    var resources = new TreeMap<ResourcePattern, DescribeAclsResource>();
    for (Acl acl : acls) {
      resources
          .computeIfAbsent(acl.resource(), DescribeAclsHandler::resource)
          .acls()
          .add(
              new AclDescription()
                  .setPrincipal(acl.principal())
                  .setHost(acl.host())
                  .setOperation((byte) acl.operation().code())
                  .setPermissionType((byte) acl.permission().code()));
    }
    return new ArrayList<>(resources.values());
  }

  private static DescribeAclsResource resource(ResourcePattern pattern) {
    return new DescribeAclsResource()
        .setResourceType((byte) pattern.type().code())
        .setResourceName(pattern.name())
        .setPatternType((byte) pattern.patternType().code())
        .setAcls(new ArrayList<>());
  }
}
