package io.dure.cli.queue;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.QueueTotals;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.GroupExplanation;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.ShareGroupDescription;

/** A snapshot of a share group's members and partitions. */
record QueueView(
    String state, List<Member> members, QueueReport report, GroupExplanation explanation) {
  static final List<String> COLUMNS = List.of("WAITING", "IN FLIGHT", "DELAYED", "BLOCKED", "DEAD");

  record Member(String id, String clientId, String host) {}

  static QueueView read(ClusterOptions cluster, ShareGroupDescription group, boolean withDetails)
      throws ExecutionException, InterruptedException {
    return new QueueView(
        group.groupState().toString(),
        group.members().stream()
            .map(it -> new Member(it.consumerId(), it.clientId(), it.host().replaceFirst("^/", "")))
            .sorted(Comparator.comparing(Member::id))
            .toList(),
        cluster
            .connection()
            .dureAdmin()
            .call(new AdminRequest.DescribeQueue(group.groupId(), withDetails)),
        GroupExplanation.of(cluster, List.of(group.groupId()), withDetails)
            .getOrDefault(group.groupId(), GroupExplanation.NONE));
  }

  String id() {
    return report.groupId();
  }

  static String name(QueueReport.Partition partition) {
    return partition.topic() + "-" + partition.index();
  }

  /** Returns the sum of the known counts, or empty if there are partitions but no counts. */
  Optional<QueueTotals> total() {
    return report.partitions().isEmpty() && explanation.hiddenPartitions() == 0
        ? Optional.of(QueueTotals.NONE)
        : counts(report.partitions());
  }

  /**
   * Returns the sum over the partitions that have a start offset and a responsive leader, if any.
   */
  static Optional<QueueTotals> counts(List<QueueReport.Partition> partitions) {
    var known = partitions.stream().filter(it -> it.lag().isPresent()).toList();
    return known.isEmpty() ? Optional.empty() : Optional.of(QueueTotals.of(known));
  }

  /** Returns the cells for {@link #COLUMNS}. */
  static List<Cell> cells(Optional<QueueTotals> counts) {
    return counts
        .map(it ->
            List.of(
                Cell.of(it.waiting()),
                Cell.of(it.inFlight()),
                Cell.of(it.delayed()),
                Cell.of(it.blocked()),
                new Cell(String.valueOf(it.dead()), it.dead() > 0 ? Style.WARN : Style.PLAIN)))
        .orElseGet(() -> COLUMNS.stream().map(_ -> new Cell("-", Style.DIM)).toList());
  }

  /** Returns the number of dead letters that lack part of their record, or were omitted. */
  long incomplete() {
    return report.partitions().stream()
        .flatMap(it -> it.status().stream())
        .mapToLong(it -> it.summary().incomplete())
        .sum();
  }

  /** Returns the time until the next delayed record of the partition is due. */
  Optional<Long> dueInMs(QueueReport.Partition partition) {
    return partition
        .status()
        .flatMap(status -> status.summary().nextDueMs())
        .map(dueMs -> Math.max(0, dueMs - report.wallMs()));
  }

  static List<ShareStatus.Holder> holders(QueueReport.Partition partition) {
    return partition.status().map(ShareStatus::holders).orElse(List.of());
  }

  /** Returns the problems, each with the partitions that have it. */
  List<String> problems() {
    Map<String, List<String>> partitions = new LinkedHashMap<>();
    for (QueueReport.Partition partition : report.partitions()) {
      problem(partition)
          .ifPresent(text ->
              partitions.computeIfAbsent(text, _ -> new ArrayList<>()).add(name(partition)));
    }
    return partitions.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  private static Optional<String> problem(QueueReport.Partition partition) {
    return partition.logEnd().isEmpty()
        ? Optional.of("the leader did not respond; run " + DURE + " doctor")
        : partition.problem();
  }

  /** Returns the JSON fields that {@code list} and {@code describe} have in common. */
  Map<String, Object> summary() {
    Map<String, Object> map = object("id", id(), "state", state, "members", members.size());
    map.putAll(countsMap(total()));
    map.put("hidden", explanation.hiddenPartitions());
    map.putAll(object("deadLetterTopic", report.deadLetterTopic(), "problems", problems()));
    return map;
  }

  Map<String, Object> asMap() {
    Map<String, Object> map = summary();
    map.put("oldestWaitingMs", QueueTotals.oldestWaitingMs(report.partitions()));
    map.put("quotas", explanation.quotas());
    map.put("partitions", report.partitions().stream().map(this::partitionMap).toList());
    map.put(
        "workers",
        members.stream()
            .map(it -> object("member", it.id(), "client", it.clientId(), "host", it.host()))
            .toList());
    return map;
  }

  private static Map<String, Object> countsMap(Optional<QueueTotals> counts) {
    return object(
        "lag", counts.map(QueueTotals::lag),
        "waiting", counts.map(QueueTotals::waiting),
        "inFlight", counts.map(QueueTotals::inFlight),
        "delayed", counts.map(QueueTotals::delayed),
        "blocked", counts.map(QueueTotals::blocked),
        "archiving", counts.map(QueueTotals::archiving),
        "dead", counts.map(QueueTotals::failed),
        "deadNow", counts.map(QueueTotals::dead),
        "deleted", counts.map(QueueTotals::deleted));
  }

  private Map<String, Object> partitionMap(QueueReport.Partition partition) {
    Map<String, Object> map =
        object(
            "topic", partition.topic(),
            "partition", partition.index(),
            "start", partition.status().map(status -> status.summary().start()),
            "end", partition.logEnd());
    map.putAll(countsMap(counts(List.of(partition))));
    map.put("oldestWaitingMs", partition.oldestWaitingMs());
    map.put("nextDueInMs", dueInMs(partition));
    map.put(
        "holders",
        holders(partition).stream()
            .map(it ->
                object(
                    "member", it.memberId(),
                    "records", it.records(),
                    "firstOffset", it.firstOffset(),
                    "lockRemainingMs", it.lockRemainingMs()))
            .toList());
    return map;
  }
}
