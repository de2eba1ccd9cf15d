package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.Latencies;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests pending appends whose records are in the log of a deposed leader. */
class PendingClientRequestsTest {
  private boolean leads = true;
  private boolean isLeaderUnreachable;
  private final List<AppendOutcome> responses = new ArrayList<>();
  private final PendingClientRequests clients =
      new PendingClientRequests(
          new PendingClientRequests.PartitionView() {
            @Override
            public boolean leads() {
              return leads;
            }

            @Override
            public boolean enoughReachable() {
              return true;
            }

            @Override
            public boolean hasUnreachableLeader() {
              return isLeaderUnreachable;
            }

            @Override
            public AppendOutcome.Rejected rejected(WireError error, String reason) {
              return new AppendOutcome.Rejected(error, reason, Optional.empty());
            }
          },
          new MemoryBudget(1_000),
          new Latencies(),
          new StoppedClock());

  private static final class StoppedClock implements Clock {
    @Override
    public long nowMs() {
      return 0;
    }

    @Override
    public long wallMs() {
      return 0;
    }
  }

  private void waitUntilCommitted(long end) {
    var committed = new AppendOutcome.Committed(end - 1, -1, 0);
    clients
        .appends()
        .add(
            new PendingAppends.PendingAppend(
                end, 10, 0, 1_000_000, committed, Runnable::run, responses::add));
  }

  private void deposed() {
    clients.beginElection(false, 0);
    leads = false;
    clients.resigned();
  }

  private void handOver() {
    clients.beginElection(true, 0);
    leads = false;
    clients.resigned();
    clients.endElection();
  }

  @Test
  void formerLeaderCommitsTheAppendsThatItKeepsAndFailsThoseThatItTruncates() {
    waitUntilCommitted(5);
    waitUntilCommitted(7);
    handOver();
    assertThat(responses).isEmpty();

    clients.truncated(5);
    clients.committed(9, 9);

    assertThat(responses).hasSize(2);
    assertThat(responses.getFirst()).isInstanceOf(AppendOutcome.Rejected.class);
    assertThat(responses.getLast()).isEqualTo(new AppendOutcome.Committed(4, -1, 0));
  }

  @Test
  void formerLeaderFailsItsAppendsWhenItCannotReachItsSuccessor() {
    waitUntilCommitted(5);
    handOver();
    clients.expire(1);
    assertThat(responses).isEmpty();

    isLeaderUnreachable = true;
    clients.expire(2);

    assertThat(responses).singleElement().isInstanceOf(AppendOutcome.Rejected.class);
  }

  @Test
  void pendingAppendsCompleteInNextEpochOfSameLeader() {
    waitUntilCommitted(5);
    deposed();
    assertThat(responses).isEmpty();

    leads = true;
    clients.endElection();
    assertThat(responses).isEmpty();
    clients.committed(5, 5);

    assertThat(responses).containsExactly(new AppendOutcome.Committed(4, -1, 0));
  }

  @Test
  void queuesAreNotEmptyDuringPendingAppendOrElection() {
    waitUntilCommitted(5);
    assertThat(clients.isEmpty()).isFalse();
    clients.committed(5, 5);
    assertThat(clients.isEmpty()).isTrue();

    deposed();
    assertThat(clients.isEmpty()).isFalse();
    clients.endElection();
    assertThat(clients.isEmpty()).isTrue();
  }

  @Test
  void pendingAppendsFailWhenAnotherLeaderIsElected() {
    waitUntilCommitted(5);
    deposed();
    clients.endElection();

    assertThat(responses)
        .singleElement()
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER));
    leads = true;
    clients.committed(9, 9);
    assertThat(responses).hasSize(1);
  }

  /** Another leader may commit different records at the same offset. */
  @Test
  void followerHighWatermarkDoesNotCompletePendingAppends() {
    waitUntilCommitted(5);
    deposed();

    clients.committed(9, 9);

    assertThat(responses).isEmpty();
  }

  @Test
  void pendingAppendsFailImmediatelyWhenNewLeaderIsKnown() {
    waitUntilCommitted(5);
    leads = false;
    clients.resigned();

    assertThat(responses).hasSize(1);
  }

  @Test
  void pendingAppendsFailWhenElectionTimesOut() {
    waitUntilCommitted(5);
    deposed();
    clients.endLongElection(PendingClientRequests.MAX_WAIT_MS - 1, false);
    assertThat(responses).isEmpty();

    clients.endLongElection(PendingClientRequests.MAX_WAIT_MS, false);

    assertThat(responses).hasSize(1);
  }
}
