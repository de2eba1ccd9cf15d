package io.dure.sim.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchBuilder;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient.Pending;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two attempts of one batch, of which only one has been found invalid. */
class ObjectionTest {
  private static final Optional<AppendOutcome.Rejected> INVALID =
      Optional.of(
          new AppendOutcome.Rejected(WireError.INVALID_RECORD, "invalid", Optional.empty()));

  private final RegistryCluster site = new RegistryCluster(Map.of());
  private final PartitionId partition = new PartitionId(site.admin.createTopic("t", 1, 3), 0);

  private Pending<AppendOutcome> send(NodeId to, Optional<AppendOutcome.Rejected> objection) {
    ByteBuffer bytes =
        new BatchBuilder().add(new byte[1], Optional.empty(), 1).buildIdempotent(7, (short) 0, 0);
    Pending<AppendOutcome> outcome = new Pending<>();
    var batch =
        new Partitions.Batch(
            partition,
            bytes,
            -1,
            VerificationGuard.NONE,
            Optional.empty(),
            objection,
            site.cluster.scheduler().nowMs() + 5_000,
            outcome);
    site.cluster.node(to).partitions().append(List.of(batch), Runnable::run);
    return outcome;
  }

  private WireError errorOf(Pending<AppendOutcome> outcome) {
    site.cluster.runUntil("a response", 6_000, outcome::isDone);
    return outcome.get() instanceof AppendOutcome.Rejected it ? it.error() : WireError.NONE;
  }

  @Test
  void formerLeaderDoesNotRejectWhatItsSuccessorHasStored() {
    site.admin.produceUntilCommitted(partition, "first");
    NodeId former = site.admin.awaitLeader(partition);
    site.except(former).forEach(it -> site.cluster.disconnect(former, it));
    site.cluster.sim(former).freeze();
    site.cluster.runForMs(3_000);
    assertThat(site.except(former))
        .anyMatch(it -> errorOf(send(it, Optional.empty())) == WireError.NONE);

    Pending<AppendOutcome> retry = send(former, INVALID);
    site.cluster.sim(former).thaw();

    assertThat(errorOf(retry)).isNotEqualTo(WireError.INVALID_RECORD);
  }

  @Test
  void lateAttemptOfARejectedBatchIsNotStored() {
    site.admin.produceUntilCommitted(partition, "first");
    NodeId leader = site.admin.awaitLeader(partition);

    assertThat(errorOf(send(leader, INVALID))).isEqualTo(WireError.INVALID_RECORD);
    assertThat(errorOf(send(leader, Optional.empty()))).isEqualTo(WireError.INVALID_RECORD);
  }
}
