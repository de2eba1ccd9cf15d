package io.dure.console.security;

import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.admin.AclChange;
import io.dure.admin.AclFields;
import io.dure.console.access.AclCommands;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.http.login.ConsoleUser;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.text.JsonWriter.Inline;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;

/** Lists, adds and removes ACLs. The preview and the change respond with the same fields. */
public record AclApi(NodeView nodeView, ConsoleUser user) {
  private static final int MAX_WARNINGS = 20;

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
    return response(addition(query));
  }

  public Response add(Query query, ClusterClient client) {
    AclChange change = addition(query);
    create(client, change.acls());
    return response(change);
  }

  private AclChange addition(Query query) {
    return AclChange.adding(
        AclParameters.toAdd(query), nodeView.image().acls(), requireAuthorizer(nodeView));
  }

  public Response previewRemove(Query query) {
    return response(removal(query));
  }

  public Response remove(Query query, ClusterClient client) {
    AclChange change = removal(query);
    if (change.acls().isEmpty()) {
      return Response.rejected(404, "no such ACL; it may have been removed already");
    }
    delete(client, change.acls());
    return response(change);
  }

  /** Selects one ACL or, with {@code all=true}, all ACLs of a principal. */
  private AclChange removal(Query query) {
    Authorizer authorizer = requireAuthorizer(nodeView);
    AclSet acls = nodeView.image().acls();
    List<Acl> selected =
        query.flag("all")
            ? of(query.required("principal"), acls)
            : acls.matching(AclFilter.of(AclParameters.exact(query)));
    return AclChange.removing(selected, acls, authorizer);
  }

  private Response response(AclChange change) {
    record Warning(AclChange.Kind warning, @Inline AclFields acl) {}
    record Result(int total, List<AclFields> acls, boolean locksOut, List<Warning> warnings) {}
    var result =
        new Result(
            change.acls().size(),
            change.acls().stream().limit(Listing.PAGE).map(AclFields::of).toList(),
            change.locksOut(user.principal(), user.host()),
            change.warnings().stream()
                .limit(MAX_WARNINGS)
                .map(it -> new Warning(it.kind(), AclFields.of(it.acl())))
                .toList());
    return Response.of(result);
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
