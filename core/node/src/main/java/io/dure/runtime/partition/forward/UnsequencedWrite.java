package io.dure.runtime.partition.forward;

import io.dure.base.PartitionId;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.UnsequencedBatch;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A batch without a producer ID on its way to a partition, and the receiver of its outcome. */
public record UnsequencedWrite(
    PartitionId partition, UnsequencedBatch batch, Executor caller, Consumer<AppendOutcome> done) {
  int sizeBytes() {
    return batch.bytes().remaining();
  }

  void complete(AppendOutcome outcome) {
    Loop.reply(caller, done, outcome);
  }
}
