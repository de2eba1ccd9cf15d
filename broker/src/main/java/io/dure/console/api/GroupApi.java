package io.dure.console.api;

import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.GroupLag;
import io.dure.console.node.GroupReader;
import io.dure.console.node.GroupReader.Committed;
import io.dure.console.node.GroupReader.Group;
import io.dure.console.node.LagHistory.Point;
import io.dure.console.node.LagMonitor;
import io.dure.console.node.NodeView;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Serves a consumer group with its members, its lag, and the trend and diagnosis of the lag. */
final class GroupApi {
  private static final int PARTITIONS_PER_PAGE = 100;
  private static final int MEMBERS_PER_PAGE = 100;

  private final NodeView nodeView;
  private final GroupLag lag;
  private final UserPermissions permissions;
  private final boolean mayWrite;

  GroupApi(NodeView nodeView, GroupLag lag, VisibleGroups groups, boolean mayWrite) {
    this.nodeView = nodeView;
    this.lag = lag;
    this.permissions = groups.permissions();
    this.mayWrite = mayWrite;
  }

  /** Returns the progress of a group on one topic, or on all topics that the user may describe. */
  GroupProgress progress(Group group, Optional<String> topic) {
    return GroupProgress.of(
        group, lag, name -> topic.map(name::equals).orElse(true) && permissions.showsTopic(name));
  }

  /** Opens the JSON object of a group. The caller must close it. */
  void write(JsonWriter json, Group group, Optional<GroupProgress> progress) {
    List<GroupLag.Lag> lags = progress.map(GroupProgress::lags).orElse(List.of());
    json.begin()
        .put("id", group.id())
        .put("type", group.type())
        .put("state", group.state())
        .put("coordinator", group.coordinator().value());
    progress.ifPresent(
        known -> json.put("commits", lags.size()).put("unmeasured", known.unmeasured()));
    json.put("topics", progress.map(known -> known.topics().size()).orElse(0))
        .put("lag", progress.map(GroupProgress::records).orElse(0L))
        .put("seconds", lags.stream().mapToDouble(GroupLag.Lag::seconds).max().orElse(0));
    progress.ifPresent(known -> writeDiagnosis(json, group, known));
  }

  private void writeDiagnosis(JsonWriter json, Group group, GroupProgress progress) {
    LagMonitor monitor = lag.monitor();
    Set<String> topics = Set.copyOf(progress.topics());
    List<Point> trend = new ArrayList<>(monitor.history().of(group.id(), topics::contains));
    if (!trend.isEmpty() && progress.lags().stream().allMatch(each -> each.records() >= 0)) {
      trend.add(new Point(nodeView.wallMs(), progress.records()));
    }
    json.array(
        "trend",
        into -> trend.forEach(it -> into.beginArray().item(it.atMs()).item(it.lag()).endArray()));
    ToLongFunction<GroupLag.Lag> waitingMs =
        it ->
            monitor.waitingMs(
                group.id(), new Committed(it.topic(), it.partition(), it.committed()));
    json.object("diagnosis", LagDiagnosis.of(group.state(), progress, trend, waitingMs)::write);
  }

  Response one(Group group, Query query) {
    lag.monitor().refresh();
    GroupProgress progress = progress(group, Optional.empty());
    List<GroupLag.Lag> lags = progress.lags();
    var json = new JsonWriter();
    write(json, group, Optional.of(progress));
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    json.put("total", lags.size()).put("from", from).put("page", PARTITIONS_PER_PAGE);
    json.array(
        "lags",
        into -> {
          for (GroupLag.Lag each : page(lags, from)) {
            into.begin()
                .put("topic", each.topic())
                .put("partition", each.partition())
                .put("committed", each.committed())
                .put("end", each.end())
                .put("lag", each.records())
                .put("seconds", each.seconds());
            writeOwner(into, progress, new TopicPartition(each.topic(), each.partition()));
            into.end();
          }
        });
    int uncommittedFrom = (int) query.number("uncommittedFrom", 0, 0, Integer.MAX_VALUE);
    json.object("uncommitted", into -> writeUncommitted(into, progress, uncommittedFrom));
    writeMembers(json, progress, query);
    json.array("topicNames", into -> progress.topics().forEach(into::item));
    json.object(
        "may",
        into ->
            into.put("reset", offers(AclOperation.READ, group))
                .put("delete", offers(AclOperation.DELETE, group)));
    return Response.json(json.end().toString());
  }

  private boolean offers(AclOperation operation, Group group) {
    return mayWrite && permissions.shows(operation, ResourceType.GROUP, group.id());
  }

  private static void writeOwner(JsonWriter json, GroupProgress progress, TopicPartition key) {
    GroupReader.Member owner = progress.owners().get(key);
    if (owner != null) {
      json.put("member", owner.id()).put("client", owner.client()).put("host", owner.host());
    }
  }

  /** Writes all members, or one page of them if {@code membersFrom} is given. */
  private void writeMembers(JsonWriter json, GroupProgress progress, Query query) {
    List<GroupReader.Member> all = progress.members();
    int from = (int) query.number("membersFrom", 0, 0, Integer.MAX_VALUE);
    int page = query.value("membersFrom").isPresent() ? MEMBERS_PER_PAGE : all.size();
    json.array(
        "members",
        into -> {
          for (GroupReader.Member member : all.stream().skip(from).limit(page).toList()) {
            into.begin()
                .put("id", member.id())
                .put("client", member.client())
                .put("host", member.host())
                .put("holds", formatAssignment(member))
                .end();
          }
        });
    json.object(
        "membersPage", into -> into.put("total", all.size()).put("from", from).put("page", page));
  }

  /**
   * Returns a page sorted by topic and partition, or by descending lag if there is more than one
   * page.
   */
  private static List<GroupLag.Lag> page(List<GroupLag.Lag> lags, int from) {
    Comparator<GroupLag.Lag> order =
        Comparator.comparing(GroupLag.Lag::topic).thenComparing(GroupLag.Lag::partition);
    if (lags.size() > PARTITIONS_PER_PAGE) {
      order = Comparator.comparing(GroupLag.Lag::records).reversed().thenComparing(order);
    }
    return lags.stream().sorted(order).skip(from).limit(PARTITIONS_PER_PAGE).toList();
  }

  private static void writeUncommitted(JsonWriter json, GroupProgress progress, int from) {
    List<GroupLag.Uncommitted> all = progress.uncommitted();
    json.put("total", all.size()).put("from", from).put("page", PARTITIONS_PER_PAGE);
    json.array(
        "partitions",
        into -> {
          for (GroupLag.Uncommitted each :
              all.stream().skip(from).limit(PARTITIONS_PER_PAGE).toList()) {
            into.begin()
                .put("topic", each.topic())
                .put("partition", each.partition())
                .put("end", each.end());
            writeOwner(into, progress, new TopicPartition(each.topic(), each.partition()));
            into.end();
          }
        });
  }

  private String formatAssignment(GroupReader.Member member) {
    return member.partitions().entrySet().stream()
        .filter(topic -> permissions.showsTopic(topic.getKey()))
        .map(topic -> topic.getKey() + " " + ranges(topic.getValue()))
        .sorted()
        .collect(Collectors.joining("; "));
  }

  /** Formats partitions as ranges: 0–4, 7, 9–11. */
  private static String ranges(List<Integer> partitions) {
    int[] sorted = partitions.stream().mapToInt(Integer::intValue).sorted().toArray();
    var formatAssignment = new ArrayList<String>();
    for (int i = 0, first = 0; i < sorted.length; i++) {
      if (i + 1 == sorted.length || sorted[i + 1] != sorted[i] + 1) {
        formatAssignment.add(
            first == i ? String.valueOf(sorted[i]) : sorted[first] + "–" + sorted[i]);
        first = i + 1;
      }
    }
    return String.join(", ", formatAssignment);
  }
}
