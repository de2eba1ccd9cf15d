package io.dure.console.api;

import io.dure.admin.LagDiagnosis;
import io.dure.admin.StreamsDescription;
import io.dure.admin.TopologyProblem;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.Omissions.Reason;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.model.LagPoint;
import io.dure.model.LagProblem;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupProgress;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Member;
import io.dure.operations.NodeView;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import io.dure.text.QuotaWait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Serves a consumer or streams group with its members, its lag, and the trend and diagnosis of the
 * lag.
 */
record GroupApi(
    NodeView nodeView,
    ClusterReader reader,
    GroupLag lag,
    UserPermissions permissions,
    boolean mayWrite) {
  private static final int PARTITIONS_PER_PAGE = 100;
  private static final int MEMBERS_PER_PAGE = 100;
  private static final int MAX_NAMED_PARTITIONS = 5;

  /** Returns the progress of a group on one topic, or on all topics that the user may describe. */
  GroupProgress progress(Group group, Optional<String> topic) {
    return GroupProgress.of(
        group, lag, name -> topic.map(name::equals).orElse(true), permissions::showsTopic);
  }

  /** Opens the JSON object of a group. The caller must close it. */
  void write(JsonWriter json, Group group, Optional<GroupProgress> progress) {
    write(json, group, progress, false);
  }

  private void write(
      JsonWriter json, Group group, Optional<GroupProgress> progress, boolean isThrottled) {
    List<GroupLag.Lag> lags = progress.map(GroupProgress::lags).orElse(List.of());
    json.begin()
        .put("id", group.id())
        .put("type", group.type())
        .put("state", group.state())
        .put("coordinator", group.coordinator().value());
    progress.ifPresent(known ->
        json.put("commits", lags.size())
            .put("unmeasured", known.unmeasured())
            .put("hidden", known.hidden())
            .put("untimed", known.untimed())
            .put("deleted", known.deleted()));
    json.put("topics", progress.map(known -> known.topics().size()).orElse(0))
        .put("lag", progress.map(GroupProgress::records).orElse(0L))
        .put("seconds", lags.stream().mapToDouble(GroupLag.Lag::seconds).max().orElse(0));
    new Omissions()
        .mark(progress.isEmpty(), Reason.UNMEASURED, "topics", "lag", "seconds")
        .mark(
            progress.filter(it -> it.hidden() > 0).isPresent(),
            Reason.HIDDEN_TOPICS,
            "topics",
            "lag",
            "seconds",
            "deleted")
        .mark(progress.filter(it -> it.unmeasured() > 0).isPresent(), Reason.UNMEASURED, "lag")
        .mark(progress.filter(it -> it.untimed() > 0).isPresent(), Reason.UNMEASURED, "seconds")
        .write(json);
    progress.ifPresent(known -> {
      LagDiagnosis.Facts facts = known.facts(group, lag.monitor(), nodeView.wallMs());
      write(json, facts.diagnosis().given(known.hidden() > 0, isThrottled), facts.trend());
      json.put("problem", facts.problem(group.id()).map(LagProblem::kind));
    });
  }

  /** Adds the members {@code trend} and {@code diagnosis} to a group's object. */
  static void write(JsonWriter json, LagDiagnosis diagnosis, List<LagPoint> trend) {
    record Diagnosis(LagDiagnosis.Kind kind, int total, List<TopicPartition> partitions) {}
    var named =
        diagnosis.partitions().stream()
            .limit(MAX_NAMED_PARTITIONS)
            .map(it -> new TopicPartition(it.topic(), it.partition()));
    json.put("trend", trend.stream().map(it -> List.of(it.atMs(), it.lag())).toList());
    json.put(
        "diagnosis",
        new Diagnosis(diagnosis.kind(), diagnosis.partitions().size(), named.toList()));
  }

  Response one(Group group, Query query) {
    lag.monitor().refresh();
    GroupProgress progress = progress(group, Optional.empty());
    List<GroupLag.Lag> lags = progress.lags();
    var json = new JsonWriter();
    List<QuotaWait> quotas = quotas(reader, group);
    write(json, group, Optional.of(progress), !quotas.isEmpty());
    json.put("throttled", quotas);
    Paging paging = Paging.of(query, "from", lags, PARTITIONS_PER_PAGE);
    json.members(paging).put("lags", paging.map(sorted(lags), it -> row(it, progress)));
    json.put("uncommitted", uncommitted(progress, query));
    Paging members = writeMembers(json, progress.members(), query);
    // As in StreamsGroupDescribe, the user must be allowed to describe all topics.
    record Streams(
        List<StreamsDescription.Member> members,
        List<TopologyProblem> problems,
        List<StreamsDescription.Shutdown> shutdowns,
        boolean acceptsNewTopology) {}
    json.put(
        "streams",
        lag.streams(group)
            .filter(it -> it.topics().allMatch(permissions::showsTopic))
            .map(it ->
                new Streams(
                    members.map(it.members(), m -> m),
                    TopologyProblem.of(it),
                    it.shutdowns(),
                    it.acceptsNewTopology())));
    record May(boolean reset, boolean delete) {}
    json.put("topicNames", progress.topics());
    json.put("may", new May(offers(AclOperation.READ, group), offers(AclOperation.DELETE, group)));
    return Response.json(json.end().toString());
  }

  /** Returns the quotas that delay a group. Its page does not depend on them. */
  static List<QuotaWait> quotas(ClusterReader reader, Group group) {
    try {
      return reader
          .explain(List.of(group.id()))
          .quotasOfGroups()
          .getOrDefault(group.id(), List.of());
    } catch (ClusterClient.Rejected _) {
      return List.of();
    }
  }

  private boolean offers(AclOperation operation, Group group) {
    return mayWrite && permissions.shows(operation, ResourceType.GROUP, group.id());
  }

  /** The member to which a partition is assigned, if any. */
  private record Owner(Optional<String> member, Optional<String> client, Optional<String> host) {
    static Owner of(GroupProgress progress, String topic, int partition) {
      var owner = Optional.ofNullable(progress.owners().get(new TopicPartition(topic, partition)));
      return new Owner(owner.map(Member::id), owner.map(Member::client), owner.map(Member::host));
    }
  }

  private static Record row(GroupLag.Lag it, GroupProgress progress) {
    record Row(
        String topic,
        int partition,
        long committed,
        long end,
        long lag,
        long deleted,
        double seconds,
        @Inline Owner owner) {}
    return new Row(
        it.topic(),
        it.partition(),
        it.committed(),
        it.end(),
        it.records(),
        it.deleted(),
        it.seconds(),
        Owner.of(progress, it.topic(), it.partition()));
  }

  /** Writes all members, or one page of them if {@code membersFrom} is given. */
  private Paging writeMembers(JsonWriter json, List<Member> all, Query query) {
    record Row(String id, String client, String host, String holds) {}
    int page = query.value("membersFrom").isPresent() ? MEMBERS_PER_PAGE : all.size();
    Paging paging = Paging.of(query, "membersFrom", all, page);
    List<Row> rows =
        paging.map(all, it -> new Row(it.id(), it.client(), it.host(), formatAssignment(it)));
    json.put("members", rows).put("membersPage", paging);
    return paging;
  }

  /** Sorts by topic and partition, or by descending lag if there is more than one page. */
  private static List<GroupLag.Lag> sorted(List<GroupLag.Lag> lags) {
    Comparator<GroupLag.Lag> order =
        Comparator.comparing(GroupLag.Lag::topic).thenComparing(GroupLag.Lag::partition);
    if (lags.size() > PARTITIONS_PER_PAGE) {
      order = Comparator.comparing(GroupLag.Lag::records).reversed().thenComparing(order);
    }
    return lags.stream().sorted(order).toList();
  }

  private static Record uncommitted(GroupProgress progress, Query query) {
    record Row(@Inline GroupLag.Uncommitted partition, @Inline Owner owner) {}
    record Result(@Inline Paging paging, List<Row> partitions) {}
    List<GroupLag.Uncommitted> all = progress.uncommitted();
    Paging paging = Paging.of(query, "uncommittedFrom", all, PARTITIONS_PER_PAGE);
    return new Result(
        paging, paging.map(all, it -> new Row(it, Owner.of(progress, it.topic(), it.partition()))));
  }

  private String formatAssignment(Member member) {
    return member.partitions().entrySet().stream()
        .filter(topic -> permissions.showsTopic(topic.getKey()))
        .map(topic -> topic.getKey() + " " + ranges(topic.getValue()))
        .sorted()
        .collect(Collectors.joining("; "));
  }

  /** Formats partitions as ranges: 0–4, 7, 9–11. */
  private static String ranges(List<Integer> partitions) {
    int[] sorted = partitions.stream().mapToInt(Integer::intValue).sorted().toArray();
    var ranges = new ArrayList<String>();
    for (int i = 0, first = 0; i < sorted.length; i++) {
      if (i + 1 == sorted.length || sorted[i + 1] != sorted[i] + 1) {
        ranges.add(first == i ? String.valueOf(sorted[i]) : sorted[first] + "–" + sorted[i]);
        first = i + 1;
      }
    }
    return String.join(", ", ranges);
  }
}
