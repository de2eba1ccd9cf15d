package io.dure.console.security;

import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.admin.AclFields;
import io.dure.console.access.AclCommands;
import io.dure.console.access.UserPermissions;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;

/** Lists, adds and removes ACLs. The preview and the change respond with the same fields. */
public record AclApi(NodeView nodeView, UserPermissions permissions) {
  /** Returns the authorizer. As in Kafka, all requests for ACLs are rejected without one. */
  static Authorizer requireAuthorizer(NodeView nodeView) {
    return nodeView
        .security()
        .authorizer()
        .orElseThrow(() ->
            new ClusterClient.Rejected(
                "ACLs are disabled; to enable them, set authorizer.class.name on every broker"));
  }

  /** Returns the ACLs of exactly this principal. */
  static List<Acl> of(String principal, AclSet acls) {
    return acls.matching(
        new AclFilter(
            Optional.empty(),
            Optional.empty(),
            AclFilter.NameMatch.ANY_TYPE,
            Optional.of(principal),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }

  public Response list(Query query) {
    requireAuthorizer(nodeView);
    AclSet acls = nodeView.image().acls();
    List<Acl> all =
        query
            .value("principal")
            .map(principal -> of(principal, acls))
            .orElseGet(() -> acls.matching(AclFilter.ALL));
    return Listing.of(query, "acls", all, AclCommands::text, AclFields::of);
  }

  public Response previewAdd(Query query) {
    return response(additions(query));
  }

  public Response add(Query query, ClusterClient client) {
    List<Acl> acls = additions(query);
    create(client, acls);
    return response(acls);
  }

  public List<Acl> additions(Query query) {
    List<Acl> acls = AclParameters.toAdd(query);
    requireAuthorizer(nodeView);
    return acls;
  }

  public Response previewRemove(Query query) {
    return response(removals(query));
  }

  public Response remove(Query query, ClusterClient client) {
    List<Acl> acls = removals(query);
    if (acls.isEmpty()) {
      return Response.rejected(404, "no such ACL; it may have been removed already");
    }
    delete(client, acls);
    return response(acls);
  }

  /** Selects one ACL or, with {@code all=true}, all ACLs of a principal. */
  public List<Acl> removals(Query query) {
    requireAuthorizer(nodeView);
    permissions.requireOnCluster(AclOperation.DESCRIBE);
    AclSet acls = nodeView.image().acls();
    return query.flag("all")
        ? of(query.required("principal"), acls)
        : acls.matching(AclFilter.of(AclParameters.exact(query)));
  }

  private static Response response(List<Acl> acls) {
    record Result(int total, List<AclFields> acls) {}
    return Response.of(
        new Result(acls.size(), acls.stream().limit(Listing.PAGE).map(AclFields::of).toList()));
  }

  void create(ClusterClient client, List<Acl> acls) {
    var request =
        new CreateAclsRequestData().setCreations(acls.stream().map(AclApi::creation).toList());
    CreateAclsResponseData response = client.send(nodeView.self(), request, 3, RESPONSE_TIMEOUT_MS);
    response.results().forEach(it -> check(it.errorCode(), it.errorMessage(), ""));
  }

  private static AclCreation creation(Acl acl) {
    return new AclCreation()
        .setResourceType((byte) acl.resource().type().code())
        .setResourceName(acl.resource().name())
        .setResourcePatternType((byte) acl.resource().patternType().code())
        .setPrincipal(acl.principal())
        .setHost(acl.host())
        .setOperation((byte) acl.operation().code())
        .setPermissionType((byte) acl.permission().code());
  }

  /** Deletes exactly these ACLs. */
  void delete(ClusterClient client, List<Acl> acls) {
    var request =
        new DeleteAclsRequestData().setFilters(acls.stream().map(AclApi::filter).toList());
    DeleteAclsResponseData response = client.send(nodeView.self(), request, 3, RESPONSE_TIMEOUT_MS);
    response.filterResults().forEach(it -> check(it.errorCode(), it.errorMessage(), ""));
  }

  private static DeleteAclsFilter filter(Acl acl) {
    return new DeleteAclsFilter()
        .setResourceTypeFilter((byte) acl.resource().type().code())
        .setResourceNameFilter(acl.resource().name())
        .setPatternTypeFilter((byte) acl.resource().patternType().code())
        .setPrincipalFilter(acl.principal())
        .setHostFilter(acl.host())
        .setOperation((byte) acl.operation().code())
        .setPermissionType((byte) acl.permission().code());
  }
}
