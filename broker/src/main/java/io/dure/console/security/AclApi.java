package io.dure.console.security;

import io.dure.admin.AclChange;
import io.dure.admin.AclFields;
import io.dure.console.access.AclCommands;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.login.ConsoleUser;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.NodeView;
import io.dure.console.node.SecurityClient;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import java.util.List;
import java.util.Optional;

/** Lists, adds and removes ACLs. The preview and the change respond with the same fields. */
final class AclApi {
  private static final int MAX_WARNINGS = 20;

  private final NodeView nodeView;
  private final SecurityClient client;
  private final ConsoleUser visitor;

  AclApi(NodeView nodeView, SecurityClient client, ConsoleUser visitor) {
    this.nodeView = nodeView;
    this.client = client;
    this.visitor = visitor;
  }

  /** Returns the authorizer. As in Kafka, all requests for ACLs are rejected without one. */
  static Authorizer requireAuthorizer(SecurityClient client) {
    return client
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

  Response list(Query query) {
    requireAuthorizer(client);
    AclSet acls = nodeView.image().acls();
    List<Acl> all =
        query
            .value("principal")
            .map(principal -> of(principal, acls))
            .orElseGet(() -> acls.matching(AclFilter.ALL));
    return Listing.of(
        query, "acls", all, AclCommands::text, (json, acl) -> json.value(AclFields.of(acl)));
  }

  Response previewAdd(Query query) {
    return response(addition(query));
  }

  Response add(Query query) {
    AclChange change = addition(query);
    client.createAcls(change.acls());
    return response(change);
  }

  private AclChange addition(Query query) {
    return AclChange.adding(
        AclParameters.toAdd(query), nodeView.image().acls(), requireAuthorizer(client));
  }

  Response previewRemove(Query query) {
    return response(removal(query));
  }

  Response remove(Query query) {
    AclChange change = removal(query);
    if (change.acls().isEmpty()) {
      return Response.rejected(404, "no such ACL; it may have been removed already");
    }
    client.deleteAcls(change.acls());
    return response(change);
  }

  /** Selects one ACL or, with {@code all=true}, all ACLs of a principal. */
  private AclChange removal(Query query) {
    Authorizer authorizer = requireAuthorizer(client);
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
            change.locksOut(visitor.principal(), visitor.host()),
            change.warnings().stream()
                .limit(MAX_WARNINGS)
                .map(it -> new Warning(it.kind(), AclFields.of(it.acl())))
                .toList());
    return Response.json(new JsonWriter().value(result).toString());
  }
}
