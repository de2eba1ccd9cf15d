package io.dure.console.api;

import io.dure.admin.LagDiagnosis;
import io.dure.admin.LagDiagnosis.Kind;
import io.dure.admin.QueueTotals;
import io.dure.config.Scope;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.Omissions.Reason;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.ClusterImage;
import io.dure.model.LagPoint;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupReader.Group;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.AdminRequest.ListQueuedRecords;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.AdminRequest.RemedyRecord;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.QueueReport;
import io.dure.rpc.QueueReport.Partition;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.QueuedRecord.Remedy;
import io.dure.rpc.ShareStatus;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Serves a share group with its partitions, members and settings, and redrives its records. */
record QueueApi(
    ClusterReader cluster, GroupLag lag, UserPermissions permissions, boolean mayWrite) {
  private static final int PARTITIONS_PER_PAGE = 100;
  private static final int LISTED_RECORDS = 20;
  private static final int MAX_PROBLEMS = 5;

  /**
   * The state of a share group.
   *
   * @param partitions those of the report's partitions that the user may see
   * @param hidden the number of those that it may not see
   */
  record Queue(Group group, QueueReport report, List<Partition> partitions, int hidden) {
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
    QueueReport report = lag.reader().queue(group.id());
    List<Partition> selected =
        report.partitions().stream()
            .filter(it -> topic.map(it.topic()::equals).orElse(true))
            .toList();
    List<Partition> visible =
        selected.stream().filter(it -> permissions.showsTopic(it.topic())).toList();
    return new Queue(group, report, visible, selected.size() - visible.size());
  }

  /** Opens the JSON object of a group. The caller must close it. */
  void write(JsonWriter json, Queue queue) {
    Group group = queue.group();
    QueueTotals totals = QueueTotals.of(queue.partitions()).plusUnmeasured(queue.hidden());
    Set<String> topics = Set.copyOf(queue.topics());
    List<LagPoint> trend =
        new ArrayList<>(lag.monitor().history().of(group.id(), topics::contains));
    if (!trend.isEmpty() && totals.unmeasured() == 0) {
      trend.add(new LagPoint(queue.report().wallMs(), totals.lag()));
    }
    json.begin()
        .put("id", group.id())
        .put("type", group.type())
        .put("state", group.state())
        .put("coordinator", group.coordinator().value())
        .put("topics", topics.size())
        .put("seconds", -1)
        .put("hidden", queue.hidden())
        .members(totals);
    omissions(totals, queue.hidden() > 0).write(json);
    GroupApi.write(
        json,
        new LagDiagnosis(diagnose(queue, totals, trend), List.of())
            .given(queue.hidden() > 0, false),
        trend);
  }

  /** The coordinator stores the delayed and dead records, so only the others need the leaders. */
  private static Omissions omissions(QueueTotals totals, boolean hidesTopics) {
    String[] live = {"lag", "waiting", "inFlight", "blocked"};
    String[] stored = {"topics", "delayed", "archiving", "failed", "dead", "deleted"};
    return new Omissions()
        .mark(hidesTopics, Reason.HIDDEN_TOPICS, live)
        .mark(hidesTopics, Reason.HIDDEN_TOPICS, stored)
        .mark(totals.unmeasured() > 0, Reason.UNMEASURED, live);
  }

  private static Kind diagnose(Queue queue, QueueTotals totals, List<LagPoint> trend) {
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
    lag.monitor().refresh();
    Queue queue = measure(group, Optional.empty());
    var json = new JsonWriter();
    write(json, queue);
    Paging paging = Paging.of(query, "from", queue.partitions(), PARTITIONS_PER_PAGE);
    json.members(paging);
    json.put("partitions", paging.map(queue.partitions(), it -> row(it, queue.report().wallMs())));
    json.put("throttled", GroupApi.quotas(cluster, group));
    json.put("problems", problems(queue)).put("members", members(queue));
    if (permissions.shows(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, group.id())) {
      json.put("settings", settings(group));
    }
    Optional<String> deadLetterTopic = queue.report().deadLetterTopic();
    boolean mayRedrive =
        mayWrite && permissions.shows(AclOperation.READ, ResourceType.GROUP, group.id());
    record May(boolean readDeadLetters, List<String> redrive) {}
    var may =
        new May(
            deadLetterTopic.filter(this::mayRead).isPresent(),
            queue.topics().stream().filter(it -> mayRedrive && mayRead(it)).toList());
    json.put("deadLetterTopic", deadLetterTopic).put("may", may);
    return Response.json(json.end().toString());
  }

  private boolean mayRead(String topic) {
    return permissions.shows(AclOperation.READ, ResourceType.TOPIC, topic);
  }

  private static Record row(Partition partition, long nowMs) {
    record Holder(String member, int records, long offset, long lockRemainingMs) {
      Holder(ShareStatus.Holder it) {
        this(it.memberId(), it.records(), it.firstOffset(), it.lockRemainingMs());
      }
    }
    record Row(
        String topic,
        int partition,
        @Inline QueueTotals totals,
        Optional<Long> start,
        Optional<Long> nextDueInMs,
        Optional<List<Holder>> holders,
        Optional<Map<String, String>> partial) {}
    QueueTotals totals = QueueTotals.of(partition);
    Optional<ShareStatus> status = partition.status();
    return new Row(
        partition.topic(),
        partition.index(),
        totals,
        status.map(it -> it.summary().start()),
        status.flatMap(it -> it.summary().nextDueMs()).map(dueMs -> Math.max(0, dueMs - nowMs)),
        status.map(it -> it.holders().stream().map(Holder::new).toList()),
        omissions(totals, false).partial());
  }

  private static List<?> problems(Queue queue) {
    record Row(String topic, int partition, int total, String text) {}
    List<Row> rows = new ArrayList<>();
    queue
        .problems()
        .forEach((text, all) ->
            rows.add(new Row(all.getFirst().topic(), all.getFirst().index(), all.size(), text)));
    return rows.stream().limit(MAX_PROBLEMS).toList();
  }

  private List<?> members(Queue queue) {
    record Row(String id, String client, String host, long inFlight) {}
    Map<String, Long> held =
        queue.partitions().stream()
            .flatMap(each -> each.status().stream())
            .flatMap(status -> status.holders().stream())
            .collect(
                Collectors.groupingBy(
                    ShareStatus.Holder::memberId,
                    Collectors.summingLong(ShareStatus.Holder::records)));
    return lag.reader().members(queue.group()).stream()
        .map(it -> new Row(it.id(), it.client(), it.host(), held.getOrDefault(it.id(), 0L)))
        .toList();
  }

  private List<?> settings(Group group) {
    record Row(String name, String value, String source, String description) {}
    return cluster.settings(Scope.GROUP, group.id()).stream()
        .filter(it -> it.name().startsWith("share.") || it.name().startsWith("errors."))
        .map(it -> new Row(it.name(), it.value(), it.source(), it.description()))
        .toList();
  }

  /**
   * Lists the oldest records that the group has not completed, and the IDs of their topics.
   *
   * @param before the metadata before the request, so that no ID is newer than its records
   */
  Response pending(Query query, ClusterImage before) {
    String group = new VisibleGroups(lag.monitor(), permissions).requested(query).id();
    var request =
        new ListQueuedRecords(
            group, Optional.empty(), Optional.empty(), query.flag("blocking"), LISTED_RECORDS);
    ListQueuedRecords.Response listed =
        cluster.client().send(request, ClusterClient.RESPONSE_TIMEOUT_MS);
    Map<String, UUID> ids = new LinkedHashMap<>();
    for (QueuedRecord each : listed.records()) {
      before.topic(each.topic()).ifPresent(topic -> ids.put(topic.name(), topic.id().value()));
    }
    record Pending(@Inline ListQueuedRecords.Response listed, Map<String, UUID> topicIds) {}
    return Response.of(new Pending(listed, ids));
  }

  /** Retries, skips or rejects a pending record. */
  Response remedy(Query query, ClusterClient client) {
    String group = new VisibleGroups(lag.monitor(), permissions).requested(query).id();
    long offset = query.requiredNumber("offset", Long.MAX_VALUE);
    Remedy remedy =
        switch (query.required("remedy")) {
          case "retry" -> Remedy.RETRY;
          case "skip" -> Remedy.SKIP;
          case "reject" -> Remedy.REJECT;
          default -> throw new Query.InvalidQueryException("remedy must be retry, skip or reject");
        };
    if (remedy == Remedy.SKIP) {
      query.confirm(Long.toString(offset), "offset");
    }
    int partition = (int) query.requiredNumber("partition", Integer.MAX_VALUE);
    var request =
        new RemedyRecord(
            group, query.required("topic"), partition, offset, remedy, query.flag("force"));
    return Response.of(client.send(request, ClusterClient.RESPONSE_TIMEOUT_MS));
  }

  /** Delivers a record to the group again. */
  Response redrive(Query query, ClusterClient client) {
    Group group = new VisibleGroups(lag.monitor(), permissions).requested(query);
    if (!group.isShare()) {
      throw new ClusterClient.Rejected(
          "group %s is not a share group; reset its offsets instead".formatted(group.id()));
    }
    var request =
        new RedriveRecords(
            group.id(),
            query.required("topic"),
            (int) query.requiredNumber("partition", Integer.MAX_VALUE),
            List.of(query.requiredNumber("offset", Long.MAX_VALUE)),
            query.given("topicId"));
    RedriveRecords.Response response = client.send(request, ClusterClient.RESPONSE_TIMEOUT_MS);
    if (response.states().contains(DeadRecords.State.COMPLETED)) {
      throw new ClusterClient.Rejected("the record is not dead; the group has completed it");
    }
    if (response.states().contains(DeadRecords.State.DELETED)) {
      throw new ClusterClient.Rejected(
          "the record has been deleted from the log; resend the copy in its dead letter");
    }
    return Response.of(Map.of("redriven", response.redriven() > 0));
  }

  /** Returns whether the record of a dead letter is dead now. */
  Response deadState(Query query) {
    var request =
        new DescribeDeadRecords(
            new VisibleGroups(lag.monitor(), permissions).requested(query).id(),
            query.required("topic"),
            (int) query.requiredNumber("partition", Integer.MAX_VALUE),
            List.of(query.requiredNumber("offset", Long.MAX_VALUE)),
            query.given("topicId"),
            Optional.empty());
    DeadRecords found = cluster.client().send(request, ClusterClient.RESPONSE_TIMEOUT_MS);
    record Result(String state, String topic) {}
    return Response.of(
        new Result(
            found.states().getFirst().name().toLowerCase(Locale.ROOT),
            found.topic().orElse(request.topic())));
  }
}
