package io.dure.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.QueueTotals;
import io.dure.cli.client.GroupExplanation;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueViewTest {
  private final ShareStatus status =
      new ShareStatus(
          new ShareSummary(10, 90, 30, 4, 1, Optional.of(1_500L), 6, 7),
          5,
          List.of(new ShareStatus.Holder("gone", 2, 10, 3_000)),
          Optional.of("full"));
  private final QueueView queue =
      new QueueView(
          "Stable",
          List.of(new QueueView.Member("idle", "client", "host")),
          new QueueReport(
              "g",
              List.of(
                  new QueueReport.Partition(
                      "t",
                      0,
                      Optional.empty(),
                      Optional.of(100L),
                      Optional.of(status),
                      true,
                      Optional.empty()),
                  new QueueReport.Partition(
                      "t",
                      1,
                      Optional.empty(),
                      Optional.empty(),
                      Optional.empty(),
                      true,
                      Optional.empty())),
              Optional.empty(),
              1_000),
          GroupExplanation.NONE);

  @Test
  void waitingIsTheRestOfTheLag() {
    assertThat(queue.total()).contains(new QueueTotals(40, 28, 2, 4, 5, 1, 6, 6, 7, 0));
    assertThat(queue.dueInMs(queue.report().partitions().getFirst())).contains(500L);
  }

  @Test
  void unresponsiveLeaderIsAProblem() {
    assertThat(queue.problems()).hasSize(2).startsWith("t-0: full");
    assertThat(queue.problems().getLast()).startsWith("t-1: the leader did not respond");
  }

  @Test
  void holderThatLeftTheGroupAndIdleMemberAreListed() {
    assertThat(QueueDescribeCommand.memberRows(queue))
        .extracting(row -> row.getFirst().text() + " " + row.get(4).text())
        .containsExactly("gone 2", "idle 0");
  }
}
