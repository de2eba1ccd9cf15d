package io.dure.admin;

import io.dure.admin.DeadLetter.Source;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.ShareRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;

/** Asks the brokers in batches whether records are dead now. */
public final class RecordStates {
  private static final int BATCH = ShareRequest.Redrive.MAX_OFFSETS;
  private static final int MAX_QUEUED = 10 * BATCH;

  /** Sends a request to a broker. */
  public interface Lookup {
    DeadRecords describe(DescribeDeadRecords request)
        throws ExecutionException, InterruptedException;
  }

  private record Log(TopicPartition partition, Optional<String> topicId) {}

  private record Query(Source source, BiConsumer<Source, State> done) {}

  private final Lookup lookup;
  private final String group;
  private final Map<Log, List<Query>> queued = new LinkedHashMap<>();
  private int size;

  public RecordStates(String group, Lookup lookup) {
    this.group = group;
    this.lookup = lookup;
  }

  /**
   * Passes the record's current position and its state to {@code done}, at the latest in {@link
   * #flush}.
   */
  public void find(Source source, BiConsumer<Source, State> done)
      throws ExecutionException, InterruptedException {
    queued
        .computeIfAbsent(new Log(source.partition(), source.topicId()), _ -> new ArrayList<>())
        .add(new Query(source, done));
    if (++size == MAX_QUEUED) {
      flush();
    }
  }

  public void flush() throws ExecutionException, InterruptedException {
    for (Map.Entry<Log, List<Query>> each : queued.entrySet()) {
      for (List<Query> batch :
          each.getValue().stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
        List<Long> offsets = batch.stream().map(it -> it.source().offset()).toList();
        DeadRecords found = call(each.getKey(), offsets, Optional.empty());
        for (int i = 0; i < batch.size(); i++) {
          Source named = batch.get(i).source();
          batch
              .get(i)
              .done()
              .accept(found.topic().map(named::in).orElse(named), found.states().get(i));
        }
      }
    }
    queued.clear();
    size = 0;
  }

  /** Returns the offsets of a partition's dead records, or more than {@code max} of them. */
  public List<Long> listDead(TopicPartition partition, int max)
      throws ExecutionException, InterruptedException {
    var log = new Log(partition, Optional.empty());
    List<Long> page = call(log, List.of(), Optional.of(0L)).listed();
    List<Long> all = new ArrayList<>();
    while (!page.isEmpty() && all.size() <= max) {
      all.addAll(page);
      page = call(log, List.of(), Optional.of(page.getLast() + 1)).listed();
    }
    return all;
  }

  private DeadRecords call(Log log, List<Long> offsets, Optional<Long> listFrom)
      throws ExecutionException, InterruptedException {
    TopicPartition at = log.partition();
    return lookup.describe(
        new DescribeDeadRecords(
            group, at.topic(), at.partition(), offsets, log.topicId(), listFrom));
  }
}
