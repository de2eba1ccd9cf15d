package io.dure.cli.queue;

import io.dure.cli.client.DureAdmin;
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
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Asks the brokers in batches whether records are dead now. */
final class RecordStates {
  private static final int MAX_QUEUED = 10 * ShareRequest.Redrive.MAX_OFFSETS;

  private record Log(TopicPartition partition, Optional<String> topicId) {}

  private record Query(Source source, BiConsumer<Source, State> done) {}

  private final DureAdmin dure;
  private final String group;
  private final boolean toleratesErrors;
  private final Map<Log, List<Query>> queued = new LinkedHashMap<>();
  private int size;

  /**
   * @param toleratesErrors whether a rejected request leaves the states unknown instead of failing
   */
  RecordStates(DureAdmin dure, String group, boolean toleratesErrors) {
    this.dure = dure;
    this.group = group;
    this.toleratesErrors = toleratesErrors;
  }

  /**
   * Passes the record's current position and its state to {@code done}, at the latest in {@link
   * #flush}.
   */
  void find(Source source, BiConsumer<Source, State> done)
      throws ExecutionException, InterruptedException {
    queued
        .computeIfAbsent(new Log(source.partition(), source.topicId()), _ -> new ArrayList<>())
        .add(new Query(source, done));
    if (++size == MAX_QUEUED) {
      flush();
    }
  }

  void flush() throws ExecutionException, InterruptedException {
    for (Map.Entry<Log, List<Query>> each : queued.entrySet()) {
      for (List<Query> batch : Redrive.batches(each.getValue())) {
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

  /** Returns the offsets of a partition's dead records, or more than a redrive can select. */
  List<Long> listDead(TopicPartition partition) throws ExecutionException, InterruptedException {
    var log = new Log(partition, Optional.empty());
    List<Long> page = call(log, List.of(), Optional.of(0L)).listed();
    List<Long> all = new ArrayList<>();
    while (!page.isEmpty() && all.size() <= Redrive.MAX_RECORDS) {
      all.addAll(page);
      page = call(log, List.of(), Optional.of(page.getLast() + 1)).listed();
    }
    return all;
  }

  private DeadRecords call(Log log, List<Long> offsets, Optional<Long> listFrom)
      throws ExecutionException, InterruptedException {
    TopicPartition at = log.partition();
    try {
      return dure.call(
          new DescribeDeadRecords(
              group, at.topic(), at.partition(), offsets, log.topicId(), listFrom));
    } catch (ApiException e) {
      if (!toleratesErrors) {
        throw e;
      }
      return DeadRecords.all(offsets, State.UNKNOWN);
    }
  }
}
