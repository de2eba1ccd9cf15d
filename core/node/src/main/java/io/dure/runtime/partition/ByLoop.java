package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides the parts of a request or a frame among the event loops that own their partitions, so
 * that each loop receives one task. The parts of a loop keep their order.
 *
 * @param <T> the type of the parts
 */
public final class ByLoop<T> {
  private final List<LoopReplicas> loops;
  private final List<@Nullable List<T>> shares;

  public ByLoop(List<LoopReplicas> loops) {
    this.loops = loops;
    this.shares = new ArrayList<>(Collections.nCopies(loops.size(), null));
  }

  /** Returns the loop that gets the part. */
  public LoopReplicas add(PartitionId partition, T part) {
    int index = loops.size() == 1 ? 0 : PartitionRouter.loopOf(partition, loops.size());
    List<T> share = shares.get(index);
    if (share == null) {
      share = new ArrayList<>();
      shares.set(index, share);
    }
    share.add(part);
    return loops.get(index);
  }

  /** Passes each loop that has parts to {@code action}, on the calling thread. */
  public void forEach(BiConsumer<LoopReplicas, List<T>> action) {
    for (int i = 0; i < loops.size(); i++) {
      List<T> share = shares.get(i);
      if (share != null) {
        action.accept(loops.get(i), share);
      }
    }
  }
}
