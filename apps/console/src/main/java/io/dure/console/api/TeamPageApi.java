package io.dure.console.api;

import io.dure.admin.AclFields;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.Omissions.Reason;
import io.dure.doctor.TeamCheck;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamUsage;
import io.dure.metadata.team.TopicRule;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.TeamReport;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves a team as its members and the administrators see it, and the clients of its topics. */
record TeamPageApi(NodeView nodeView, ClusterReader reader, UserPermissions permissions) {
  private static final int TOPICS_PER_PAGE = 50;

  /** Returns the team in {@code name}, by default the user's own. */
  Response one(Query query) {
    TeamReport report =
        query
            .value("name")
            .or(() -> permissions.teamIn(nodeView))
            .flatMap(reader::team)
            .orElseThrow(
                () -> new ClusterClient.Rejected(404, "there is no such team that you may see"));
    record Member(String principal, String role, boolean complete, List<TeamReport.Quota> quotas) {}
    List<Member> members =
        report.members().stream()
            .map(it ->
                new Member(
                    it.principal(),
                    it.role().text(),
                    !report.incompleteMembers().contains(it.principal()),
                    report.quotas().stream()
                        .filter(quota -> it.principal().equals(Team.USER_TYPE + quota.user()))
                        .toList()))
            .toList();
    record Usage(@Inline TeamUsage measured, Optional<Map<String, String>> partial) {}
    Omissions omissions =
        new Omissions()
            .mark(
                !report.isUsageComplete(),
                Reason.UNMEASURED,
                "storedBytes",
                "deletedBytes",
                "bytesInPerSecond",
                "bytesOutPerSecond");
    Team team = report.team();
    Paging paging = Paging.of(query, "from", report.topics(), TOPICS_PER_PAGE);
    var json = new JsonWriter().begin().members(paging);
    json.put("name", team.name())
        .put("prefix", team.prefix())
        .put("limits", team.limits())
        .put("rules", team.rules().stream().map(TopicRule::text).toList())
        .put("partitions", report.partitions())
        .put("usage", report.usage().map(it -> new Usage(it, omissions.partial())))
        .put("members", members)
        .put("topics", paging.map(report.topics(), it -> it))
        .put("shares", report.shares().stream().map(AclFields::of).toList())
        .put(
            "throttled",
            reader.explain(List.of()).quotas().stream().filter(report::isDelayedBy).toList())
        .put("findings", FindingsApi.texts(TeamCheck.of(report, permissions::showsTopic)))
        .put("seesClients", permissions.seesClientsOf(nodeView, team.prefix()));
    return Response.json(json.end().toString());
  }

  /** Returns the clients that have read a topic. */
  Response consumers(Query query) {
    String topic = TopicApi.topic(nodeView, query).name();
    record Row(String principal, String clientId, String host, long bytes, long lastReadMs) {}
    record Result(List<Row> consumers, boolean truncated, List<Integer> missingBrokers) {}
    ListClients.Response found =
        reader.clients(
            new ListClients(Selection.ALL, Scope.ALL, Optional.of(topic), true, Order.OUT));
    List<Row> rows = new ArrayList<>();
    for (ClientStatus client : found.clients()) {
      ClientStatus.Key key = client.key();
      client.uses().stream()
          .filter(it -> it.kind() == ClientStatus.Use.Kind.READ && it.name().equals(topic))
          .map(it ->
              new Row(key.principal(), key.clientId(), key.host(), it.bytes().total(), it.lastMs()))
          .forEach(rows::add);
    }
    return Response.of(new Result(rows, found.truncated(), found.missingBrokers()));
  }
}
