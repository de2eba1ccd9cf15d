package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.CopiedLogs.Compactable;
import io.dure.runtime.partition.append.MirrorAppends;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Routes the calls of {@link CopiedLogs} to the event loop that owns the partition. */
record CopiedLogRouter(Function<PartitionId, LoopReplicas> owners) implements CopiedLogs {
  @Override
  public void describe(
      PartitionId partition, int epoch, Executor caller, Consumer<Optional<Tail>> done) {
    onLeader(
        partition,
        epoch,
        leader -> {
          if (leader.isEmpty()
              || leader.get().prepareTail(() -> describe(partition, epoch, caller, done))) {
            Optional<Tail> tail = leader.map(MirrorAppends::tail);
            caller.execute(() -> done.accept(tail));
          }
        });
  }

  @Override
  public void append(
      PartitionId partition,
      int epoch,
      ByteBuffer batches,
      long start,
      Executor caller,
      Consumer<Optional<String>> written,
      Consumer<Boolean> committed) {
    Consumer<Boolean> onCommit = outcome -> caller.execute(() -> committed.accept(outcome));
    onLeader(
        partition,
        epoch,
        leader -> {
          Optional<String> rejection =
              leader.isPresent()
                  ? leader.get().append(batches, start, onCommit)
                  : Optional.of("the partition's leader is changing");
          caller.execute(() -> written.accept(rejection));
          if (rejection.isPresent()) {
            onCommit.accept(false);
          }
        });
  }

  @Override
  public void compactable(
      PartitionId partition, Executor caller, Consumer<Optional<Compactable>> done) {
    LoopReplicas owner = owners.apply(partition);
    owner
        .loop()
        .execute(() -> {
          Optional<Compactable> found =
              owner.host(partition).flatMap(owner.compactor()::awaitingSource);
          caller.execute(() -> done.accept(found));
        });
  }

  @Override
  public void allowCompaction(PartitionId partition, Compactable records) {
    LoopReplicas owner = owners.apply(partition);
    owner
        .loop()
        .execute(() -> owner.host(partition).ifPresent(it -> owner.compactor().allow(it, records)));
  }

  /** Runs {@code task} as a separate task of the loop, in which no replica is stepping. */
  private void onLeader(PartitionId partition, int epoch, Consumer<Optional<MirrorAppends>> task) {
    LoopReplicas owner = owners.apply(partition);
    owner
        .loop()
        .execute(() ->
            task.accept(
                owner
                    .host(partition)
                    .filter(host -> !host.isClosed() && host.partition().isOpened())
                    .filter(host -> host.partition().ledEpoch() == epoch)
                    .map(host -> new MirrorAppends(host, owner.producerAdmission()))));
  }
}
