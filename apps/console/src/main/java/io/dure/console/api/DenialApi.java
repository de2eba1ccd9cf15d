package io.dure.console.api;

import io.dure.admin.AclFields;
import io.dure.base.NodeId;
import io.dure.console.access.AclCommands;
import io.dure.console.access.DenialAdvice;
import io.dure.console.access.DenialAdvice.Suggestion;
import io.dure.console.access.UserPermissions;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Denials;
import io.dure.rpc.Denial;
import io.dure.security.AclOperation;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the recent denials of all brokers, with commands that would allow the operations. Denials
 * on resources that the user may not describe are only counted.
 */
record DenialApi(NodeView nodeView, UserPermissions permissions) {

  /** Lists the denials of all brokers. Brokers that do not respond are omitted. */
  Response list(Query query) {
    Map<NodeId, Denials.Response> byNode = PeerConsoles.all(nodeView, new Denials());
    List<Denial> all = byNode.values().stream().flatMap(each -> each.denials().stream()).toList();
    var advice = new DenialAdvice(all, nodeView.image(), permissions);
    var json = new JsonWriter().begin();
    json.array(
        "nodes", into -> byNode.forEach((node, each) -> write(into, node, each.denials(), advice)));
    return Response.json(json.end().toString());
  }

  private void write(JsonWriter json, NodeId node, List<Denial> denials, DenialAdvice advice) {
    List<Denial> shown =
        denials.stream()
            .filter(each -> permissions.shows(AclOperation.DESCRIBE, each.type(), each.name()))
            .toList();
    json.begin().put("node", node.value());
    json.array(
        "denials", into -> shown.forEach(each -> write(into, each, advice.suggestions(each))));
    json.put("hidden", denials.size() - shown.size()).end();
  }

  private void write(JsonWriter json, Denial denial, List<Suggestion> suggestions) {
    record Row(
        DenialAdvice.Purpose purpose, String command, Optional<AclFields> acl, boolean applied) {}
    List<Row> rows =
        suggestions.stream()
            .map(it ->
                new Row(it.purpose(), it.command(), it.acl().map(AclFields::of), isApplied(it)))
            .toList();
    json.begin()
        .put("principal", denial.principal())
        .put("host", denial.host())
        .put("operation", denial.operation().name())
        .put("type", denial.type().name())
        .put("name", denial.name())
        .put("rule", denial.rule().map(AclCommands::text).orElse(""))
        .put("command", rows.isEmpty() ? "" : rows.getFirst().command())
        .put("times", denial.times())
        .put("first", denial.firstMs())
        .put("last", denial.lastMs())
        .put("suggestions", rows)
        .end();
  }

  /** Returns whether the suggested ACL has been added since the denial. */
  private boolean isApplied(Suggestion suggestion) {
    return suggestion.purpose() != DenialAdvice.Purpose.REMOVE_RULE
        && suggestion.acl().filter(nodeView.image().acls()::contains).isPresent();
  }
}
