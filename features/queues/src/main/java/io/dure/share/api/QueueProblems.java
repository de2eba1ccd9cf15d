package io.dure.share.api;

import io.dure.broker.request.CompletionCounter;
import io.dure.model.QueueProblem;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Loop;
import io.dure.share.host.LocalSummaries;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Finds the problems of the share groups that this node coordinates, for the doctor. Stateless. */
public record QueueProblems(LocalSummaries summaries, QueueReports reports, Loop home) {
  private static final int MAX_GROUPS = 200;

  /** The maximum number of partitions that are reported for a group. */
  private static final int MAX_PARTITIONS = 20;

  /**
   * Passes each problem to {@code found} as soon as it is known, so that an unresponsive leader
   * delays only its own groups, and then runs {@code done}. Callable from any thread.
   */
  public void find(Consumer<QueueProblem> found, Runnable done) {
    home.execute(() ->
        summaries.list(
            home,
            stored -> {
              var pending = new CompletionCounter(done);
              for (String group :
                  stored.keySet().stream()
                      .map(ShareKey::groupId)
                      .distinct()
                      .limit(MAX_GROUPS)
                      .toList()) {
                pending.open();
                reports.build(
                    group,
                    _ -> true,
                    true,
                    home,
                    report -> {
                      of(report).forEach(found);
                      pending.close();
                    },
                    _ -> pending.close());
              }
              pending.close();
            }));
  }

  private static List<QueueProblem> of(QueueReport report) {
    return report.partitions().stream()
        .map(each ->
            new QueueProblem(
                report.groupId(),
                each.topic() + "-" + each.index(),
                each.problem(),
                each.status().map(it -> it.summary().deleted()).orElse(0L)))
        .filter(it -> it.problem().isPresent() || it.deleted() > 0)
        .sorted(Comparator.comparing(it -> it.problem().isEmpty()))
        .limit(MAX_PARTITIONS)
        .toList();
  }
}
