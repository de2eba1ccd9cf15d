package io.dure.cli.group;

import io.dure.admin.LagDiagnosis;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.GroupExplanation;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.terminal.Plural;
import io.dure.model.LagPoint;
import io.dure.model.LagProblem;
import io.dure.rpc.AdminRequest.DescribeLagHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The {@link LagDiagnosis} of a group on the command line. A broker supplies the history.
 *
 * @param partitions those to which the diagnosis refers
 * @param hasHistory false if a stuck partition or a trend cannot be detected
 */
record GroupDiagnosis(
    LagDiagnosis.Kind kind,
    List<String> partitions,
    Optional<LagProblem.Kind> problem,
    boolean hasHistory) {
  static GroupDiagnosis of(ClusterOptions cluster, GroupView group, TimeLags timeLags)
      throws InterruptedException {
    DescribeLagHistory.Response history = history(cluster, group);
    Map<List<Object>, Long> waitingMs = new HashMap<>();
    for (var it : history.waiting()) {
      waitingMs.put(
          List.of(new TopicPartition(it.topic(), it.partition()), it.offset()), it.durationMs());
    }
    var lags = new ArrayList<LagDiagnosis.Lag>();
    for (GroupView.PartitionState it : group.partitionStates()) {
      TopicPartition at = it.partition();
      if (it.committed().isPresent()) {
        lags.add(
            new LagDiagnosis.Lag(
                at.topic(),
                at.partition(),
                it.lag().orElse(-1L),
                it.reader().isPresent(),
                waitingMs.getOrDefault(List.<Object>of(at, it.committed().get()), 0L),
                timeLags.of(at).orElse(-1L)));
      }
    }
    var trend = new ArrayList<>(history.trend());
    if (!trend.isEmpty() && lags.stream().allMatch(it -> it.records() >= 0)) {
      trend.add(new LagPoint(trend.getLast().atMs(), group.lag().known()));
    }
    boolean isShuttingDown = group.streams().filter(it -> !it.shutdowns().isEmpty()).isPresent();
    var facts =
        new LagDiagnosis.Facts(
            group.state(),
            group.members() > 0,
            isShuttingDown,
            lags,
            group.lag().unknownParts(),
            trend);
    GroupExplanation explanation = group.explanation();
    LagDiagnosis diagnosis =
        facts
            .diagnosis()
            .given(explanation.hiddenPartitions() > 0, !explanation.quotas().isEmpty());
    return new GroupDiagnosis(
        diagnosis.kind(),
        diagnosis.partitions().stream().map(it -> it.topic() + "-" + it.partition()).toList(),
        facts.problem(group.id()).map(LagProblem::kind),
        history.observedMs() >= LagDiagnosis.STUCK_MS);
  }

  private static DescribeLagHistory.Response history(ClusterOptions cluster, GroupView group)
      throws InterruptedException {
    var topics = group.partitionStates().stream().map(it -> it.partition().topic()).distinct();
    try {
      var request = new DescribeLagHistory(group.id(), topics.toList());
      return cluster.connection().dureAdmin().call(request, OptionalDetails.timeoutMs(cluster));
    } catch (KafkaException | ExecutionException unavailable) {
      return new DescribeLagHistory.Response(List.of(), List.of(), 0);
    }
  }

  String text() {
    String text =
        switch (kind) {
          case STUCK ->
              "stuck on %s: records are waiting, but the offset has not changed for a minute"
                  .formatted(Plural.list("partition", partitions));
          case UNASSIGNED -> "no member for " + Plural.list("partition", partitions);
          case NOT_READY -> "not ready: no task runs until the topics are corrected";
          case NO_COMMITS -> "not committing, so the lag is unknown";
          case UNKNOWN -> "partly unknown: some partitions have no offset or no leader";
          case HIDDEN -> "partly hidden: the lag omits topics that you may not describe";
          case THROTTLED -> "slowed by a quota";
          case CONSUMING ->
              hasHistory
                  ? "consuming"
                  : "has lag; the broker has no history that would show whether it is stuck";
          case PROBLEM,
              NO_MEMBERS,
              SHUTTING_DOWN,
              REBALANCING,
              UP_TO_DATE,
              FALLING_BEHIND,
              CATCHING_UP ->
              kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    return problem.isPresent() && kind != LagDiagnosis.Kind.STUCK ? text + "; far behind" : text;
  }
}
