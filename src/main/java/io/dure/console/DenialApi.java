package io.dure.console;

import io.dure.base.JsonWriter;
import io.dure.base.NodeId;
import io.dure.console.DenialAdvice.Suggestion;
import io.dure.console.login.Rights;
import io.dure.security.AclOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Lists the recent denials of all brokers, with commands that would allow them. Denials of
 * resources that the visitor may not describe are only counted.
 */
final class DenialApi {
  private final NodeView nodeView;
  private final VisitorRights rights;
  private final BiFunction<String, String, Rights> rightsOf;

  /**
   * @param rightsOf returns the permissions of a principal at an address
   */
  DenialApi(NodeView nodeView, VisitorRights rights, BiFunction<String, String, Rights> rightsOf) {
    this.nodeView = nodeView;
    this.rights = rights;
    this.rightsOf = rightsOf;
  }

  /** Lists the denials of all brokers. Brokers that do not respond are left out. */
  Answer list(Query query) {
    Map<NodeId, List<ReportedDenial>> byNode = new LinkedHashMap<>();
    for (PeerConsoleReply each : PeerConsoleReply.all(nodeView, "denials?")) {
      byNode.put(each.node(), ReportedDenial.parse(each.answer()));
    }
    List<ReportedDenial> all = byNode.values().stream().flatMap(List::stream).toList();
    var advice = new DenialAdvice(all, nodeView.image(), rights, rightsOf);
    var json = new JsonWriter().begin();
    json.array(
        "nodes", into -> byNode.forEach((node, denials) -> write(into, node, denials, advice)));
    return Answer.json(json.end().toString());
  }

  private void write(
      JsonWriter json, NodeId node, List<ReportedDenial> denials, DenialAdvice advice) {
    List<ReportedDenial> shown =
        denials.stream()
            .filter(each -> rights.shows(AclOperation.DESCRIBE, each.type(), each.name()))
            .toList();
    json.begin().put("node", node.value());
    json.array(
        "denials", into -> shown.forEach(each -> write(into, each, advice.suggestions(each))));
    json.put("hidden", denials.size() - shown.size()).end();
  }

  private static void write(JsonWriter json, ReportedDenial denial, List<Suggestion> suggestions) {
    denial.begin(json, suggestions.stream().findFirst().map(Suggestion::command));
    json.array(
        "suggestions",
        into -> {
          for (Suggestion each : suggestions) {
            into.begin().put("purpose", each.purpose().name()).put("command", each.command()).end();
          }
        });
    json.end();
  }

  /**
   * Returns the denials of this broker, the last one first. The console of an earlier release shows
   * the report as it is, so each has a command.
   */
  static String report(NodeView nodeView) {
    var json = new JsonWriter().beginArray();
    for (Denial denial : nodeView.denials()) {
      var reported = ReportedDenial.of(denial);
      reported
          .begin(json, denial.rule().map(AclCommands::removing).orElseGet(reported::exactCommand))
          .end();
    }
    return json.endArray().toString();
  }
}
