package io.dure.share.api;

import io.dure.base.DiskFile;
import io.dure.broker.FakeRng;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Loop;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.AcquiredRange;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries;
import io.dure.sim.SimDisk;
import io.dure.wire.WireRecords.Region;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Hands out the records that a test offers. Partitions are identified by their index. */
final class FakeDeliveries implements Deliveries {
  static final int RECORD_BYTES = 100;

  /** The calls so far, such as {@code acquire 0}. */
  final List<String> calls = new ArrayList<>();

  final List<Demand> demands = new ArrayList<>();
  final List<Acknowledgement> acknowledged = new ArrayList<>();
  final Map<Integer, ShareError> failures = new HashMap<>();
  Optional<ShareError> acknowledgeError = Optional.empty();
  final Set<Integer> suspect = new HashSet<>();
  boolean confirms = true;

  /** Whether acknowledgements and confirmations wait for {@link #commit}. */
  boolean holdsCommits;

  boolean willSignal = true;

  private final DiskFile file = new SimDisk(new FakeRng()).open("log");
  private final Map<Integer, Integer> available = new HashMap<>();
  private final Map<Integer, Runnable> waiting = new HashMap<>();
  private final List<Runnable> uncommitted = new ArrayList<>();

  void offer(int partition, int records) {
    available.merge(partition, records, Integer::sum);
    Optional.ofNullable(waiting.remove(partition)).ifPresent(Runnable::run);
  }

  /** Completes the oldest acknowledgement or confirmation. */
  void commit() {
    uncommitted.removeFirst().run();
  }

  private void onCommit(Loop caller, Runnable done) {
    if (holdsCommits) {
      uncommitted.add(() -> caller.execute(done));
    } else {
      caller.execute(done);
    }
  }

  @Override
  public void acknowledge(
      ShareKey key,
      String memberId,
      List<Acknowledgement> acknowledgements,
      Loop caller,
      Consumer<Optional<ShareError>> done) {
    calls.add("acknowledge " + key.partition().index());
    acknowledged.addAll(acknowledgements);
    onCommit(caller, () -> done.accept(acknowledgeError));
  }

  @Override
  public void acquire(ShareKey key, Demand demand, Loop caller, Consumer<Acquisition> done) {
    int partition = key.partition().index();
    calls.add("acquire " + partition);
    demands.add(demand);
    Acquisition result = take(partition, demand);
    if (result instanceof Acquisition.None) {
      waiting.put(partition, () -> caller.execute(demand.onAvailable()));
    }
    caller.execute(() -> done.accept(result));
  }

  private Acquisition take(int partition, Demand demand) {
    if (failures.containsKey(partition)) {
      return new Acquisition.Failed(failures.get(partition));
    }
    int offered = available.getOrDefault(partition, 0);
    if (offered == 0 || offered * RECORD_BYTES < demand.minBytes()) {
      return new Acquisition.None(willSignal);
    }
    if (suspect.contains(partition) && !demand.isFirst()) {
      return new Acquisition.Deferred();
    }
    int count = Math.min(offered, demand.maxRecords());
    demand.memory().resize(demand.memory().bytes() + count);
    available.put(partition, offered - count);
    return new Acquisition.Records(
        List.of(new Region(file, 0, count * RECORD_BYTES)),
        List.of(new AcquiredRange(0, count - 1, 2)),
        suspect.contains(partition),
        new Grant() {
          @Override
          public void awaitConfirmation(Loop caller, Consumer<Boolean> done) {
            onCommit(caller, () -> done.accept(confirms));
          }

          @Override
          public void abandon() {
            calls.add("abandon " + partition);
          }
        });
  }

  @Override
  public void release(ShareKey key, String memberId) {
    calls.add("release " + key.partition().index() + " of " + memberId);
  }
}
