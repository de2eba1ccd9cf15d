package io.dure.console.api;

import io.dure.admin.QueueTotals;
import io.dure.config.Scope;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.LagDiagnosis.Kind;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.ClusterReader;
import io.dure.console.node.GroupReader;
import io.dure.console.node.GroupReader.Group;
import io.dure.console.node.LagHistory.Point;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.QueueReport;
import io.dure.rpc.QueueReport.Partition;
import io.dure.rpc.ShareStatus;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Serves a share group with its partitions, members and settings, and redrives its records. */
final class QueueApi {
  private static final int PARTITIONS_PER_PAGE = 100;
  private static final int MAX_PROBLEMS = 5;

  private final ClusterReader cluster;
  private final GroupReader reader;
  private final VisibleGroups groups;
  private final UserPermissions permissions;
  private final boolean mayWrite;

  QueueApi(ClusterReader cluster, GroupReader reader, VisibleGroups groups, boolean mayWrite) {
    this.cluster = cluster;
    this.reader = reader;
    this.groups = groups;
    this.permissions = groups.permissions();
    this.mayWrite = mayWrite;
  }

  /**
   * The state of a share group.
   *
   * @param partitions those of the report's partitions that the user may see
   */
  record Queue(Group group, QueueReport report, List<Partition> partitions) {
    List<String> topics() {
      return partitions.stream().map(Partition::topic).distinct().toList();
    }

    /** Returns the partitions that have each problem. */
    Map<String, List<Partition>> problems() {
      Map<String, List<Partition>> problems = new LinkedHashMap<>();
      for (Partition each : partitions) {
        each.problem()
            .ifPresent(text -> problems.computeIfAbsent(text, _ -> new ArrayList<>()).add(each));
      }
      return problems;
    }
  }

  /** Returns the state on one topic, or on all topics that the user may describe. */
  Queue measure(Group group, Optional<String> topic) {
    QueueReport report = reader.queue(group.id());
    return new Queue(
        group,
        report,
        report.partitions().stream()
            .filter(it ->
                topic.map(it.topic()::equals).orElse(true) && permissions.showsTopic(it.topic()))
            .toList());
  }

  /** Opens the JSON object of a group. The caller must close it. */
  void write(JsonWriter json, Queue queue) {
    Group group = queue.group();
    QueueTotals totals = QueueTotals.of(queue.partitions());
    Set<String> topics = Set.copyOf(queue.topics());
    List<Point> trend =
        new ArrayList<>(groups.monitor().history().of(group.id(), topics::contains));
    if (!trend.isEmpty() && totals.unmeasured() == 0) {
      trend.add(new Point(queue.report().wallMs(), totals.lag()));
    }
    json.begin()
        .put("id", group.id())
        .put("type", group.type())
        .put("state", group.state())
        .put("coordinator", group.coordinator().value())
        .put("topics", topics.size())
        .put("seconds", -1)
        .members(totals);
    json.array(
        "trend",
        into -> trend.forEach(it -> into.beginArray().item(it.atMs()).item(it.lag()).endArray()));
    json.object("diagnosis", new LagDiagnosis(diagnose(queue, totals, trend), List.of())::write);
  }

  private static Kind diagnose(Queue queue, QueueTotals totals, List<Point> trend) {
    if (!queue.problems().isEmpty()) {
      return Kind.PROBLEM;
    }
    if (queue.group().state().equals("Empty")) {
      return Kind.NO_MEMBERS;
    }
    if (totals.unmeasured() > 0) {
      return Kind.UNKNOWN;
    }
    return totals.lag() == 0 ? Kind.UP_TO_DATE : LagDiagnosis.direction(trend);
  }

  Response one(Group group, Query query) {
    groups.monitor().refresh();
    Queue queue = measure(group, Optional.empty());
    var json = new JsonWriter();
    write(json, queue);
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    json.put("total", queue.partitions().size()).put("from", from).put("page", PARTITIONS_PER_PAGE);
    json.array(
        "partitions",
        into ->
            queue.partitions().stream()
                .skip(from)
                .limit(PARTITIONS_PER_PAGE)
                .forEach(each -> write(into, each, queue.report().wallMs())));
    json.array(
        "problems",
        into ->
            queue.problems().entrySet().stream()
                .limit(MAX_PROBLEMS)
                .forEach(each ->
                    begin(into, each.getValue().getFirst())
                        .put("total", each.getValue().size())
                        .put("text", each.getKey())
                        .end()));
    writeMembers(json, queue);
    if (permissions.shows(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, group.id())) {
      writeSettings(json, group);
    }
    Optional<String> deadLetterTopic = queue.report().deadLetterTopic();
    deadLetterTopic.ifPresent(topic -> json.put("deadLetterTopic", topic));
    boolean mayRedrive =
        mayWrite && permissions.shows(AclOperation.READ, ResourceType.GROUP, group.id());
    json.object(
        "may",
        into ->
            into.put("readDeadLetters", deadLetterTopic.filter(this::mayRead).isPresent())
                .array(
                    "redrive",
                    topics ->
                        queue.topics().stream()
                            .filter(it -> mayRedrive && mayRead(it))
                            .forEach(topics::item)));
    return Response.json(json.end().toString());
  }

  private boolean mayRead(String topic) {
    return permissions.shows(AclOperation.READ, ResourceType.TOPIC, topic);
  }

  private static JsonWriter begin(JsonWriter json, Partition partition) {
    return json.begin().put("topic", partition.topic()).put("partition", partition.index());
  }

  private static void write(JsonWriter json, Partition partition, long nowMs) {
    begin(json, partition).members(QueueTotals.of(partition));
    partition
        .status()
        .ifPresent(status -> {
          json.put("start", status.summary().start());
          status
              .summary()
              .nextDueMs()
              .ifPresent(dueMs -> json.put("nextDueInMs", Math.max(0, dueMs - nowMs)));
          json.array(
              "holders",
              into -> {
                for (ShareStatus.Holder each : status.holders()) {
                  into.begin()
                      .put("member", each.memberId())
                      .put("records", each.records())
                      .put("offset", each.firstOffset())
                      .put("lockRemainingMs", each.lockRemainingMs())
                      .end();
                }
              });
        });
    json.end();
  }

  private void writeMembers(JsonWriter json, Queue queue) {
    Map<String, Long> held =
        queue.partitions().stream()
            .flatMap(each -> each.status().stream())
            .flatMap(status -> status.holders().stream())
            .collect(
                Collectors.groupingBy(
                    ShareStatus.Holder::memberId,
                    Collectors.summingLong(ShareStatus.Holder::records)));
    json.array(
        "members",
        into -> {
          for (GroupReader.Member member : reader.members(queue.group())) {
            into.begin()
                .put("id", member.id())
                .put("client", member.client())
                .put("host", member.host())
                .put("inFlight", held.getOrDefault(member.id(), 0L).longValue())
                .end();
          }
        });
  }

  private void writeSettings(JsonWriter json, Group group) {
    json.array(
        "settings",
        into -> {
          for (ClusterReader.Setting each : cluster.settings(Scope.GROUP, group.id())) {
            if (each.name().startsWith("share.") || each.name().startsWith("errors.")) {
              into.begin()
                  .put("name", each.name())
                  .put("value", each.value())
                  .put("source", each.source())
                  .put("description", each.description())
                  .end();
            }
          }
        });
  }

  /** Delivers a record to the group again. */
  Response redrive(Query query, ClusterClient client) {
    Group group = groups.requested(query);
    if (!group.isShare()) {
      throw new ClusterClient.Rejected(
          "group %s is not a share group; reset its offsets instead".formatted(group.id()));
    }
    var request =
        new RedriveRecords(
            group.id(),
            query.required("topic"),
            (int) query.requiredNumber("partition", Integer.MAX_VALUE),
            List.of(query.requiredNumber("offset", Long.MAX_VALUE)));
    boolean redriven = client.send(request, ClusterClient.RESPONSE_TIMEOUT_MS).redriven() > 0;
    return Response.json(new JsonWriter().begin().put("redriven", redriven).end().toString());
  }
}
