package io.dure.sim.mirror;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The transactions in a sequence of batches. */
final class Transactions {
  /** An aborted transaction. */
  record Aborted(List<LogBatch> batches, LogBatch marker) {}

  private final List<Aborted> aborted = new ArrayList<>();
  private final NavigableMap<Long, List<LogBatch>> open = new TreeMap<>();
  private final Set<Long> abortedOffsets = new HashSet<>();

  static Transactions in(List<LogBatch> batches) {
    var transactions = new Transactions();
    batches.forEach(transactions::add);
    return transactions;
  }

  void add(LogBatch batch) {
    long producer = batch.writer().id();
    if (batch.content() == LogBatch.Content.TRANSACTIONAL) {
      open.computeIfAbsent(producer, _ -> new ArrayList<>()).add(batch);
    } else if (batch.marker().isPresent() && open.containsKey(producer)) {
      List<LogBatch> ended = open.remove(producer);
      if (!batch.marker().get().commit()) {
        aborted.add(new Aborted(ended, batch));
        ended.forEach(each -> each.items().forEach(item -> abortedOffsets.add(item.offset())));
      }
    }
  }

  /** Returns the batches of each open transaction, by producer ID. */
  NavigableMap<Long, List<LogBatch>> open() {
    return open;
  }

  List<Aborted> aborted() {
    return aborted;
  }

  boolean isAborted(LogBatch.Item item) {
    return abortedOffsets.contains(item.offset());
  }
}
