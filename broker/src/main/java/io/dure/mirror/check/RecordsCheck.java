package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.broker.request.CompletionCounter;
import io.dure.mirror.coordinator.RangeReader;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Batches;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.SourcePartition;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the offset ranges of the source's partitions, and checks that their records can be read.
 */
final class RecordsCheck {
  private static final int TOPICS_PER_REQUEST = 1_000;
  private static final String RETRY = "Correct the cause, and run the check again.";

  private final Inspection inspection;
  private final Map<SourcePartition, FormatCheck.Range> ranges = new LinkedHashMap<>();
  private final Set<String> denied = new HashSet<>();

  RecordsCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  /** Returns the number of offsets in a partition, or 0 if it is unknown. */
  long offsets(SourcePartition partition) {
    FormatCheck.Range range = ranges.get(partition);
    return range == null ? 0 : range.end() - range.start();
  }

  void run(Runnable done) {
    List<SourcePartition> partitions = inspection.partitions();
    RangeReader.read(
        inspection.source(),
        inspection.metadata(),
        partitions,
        read -> {
          partitions.forEach(it -> addRange(it, Objects.requireNonNull(read.get(it))));
          checkPermissions(() -> {
            var readable = ranges.values().stream().filter(this::isReadable).toList();
            new FormatCheck(inspection, readable, done).start();
          });
        });
  }

  private boolean isReadable(FormatCheck.Range range) {
    return range.end() > range.start() && !denied.contains(range.partition().topic());
  }

  private void addRange(SourcePartition partition, SourceResult<SourceRange> result) {
    result
        .map(it ->
            new FormatCheck.Range(partition, it.start(), Math.max(it.start(), it.highWatermark())))
        .handle(
            range -> ranges.put(partition, range),
            reason ->
                inspection
                    .findings()
                    .block(
                        "The offsets of partitions cannot be read: " + reason + ".",
                        RETRY,
                        partition.toString()));
  }

  /** Fetches from the end of one partition of each topic, because offsets need only DESCRIBE. */
  private void checkPermissions(Runnable done) {
    var onePerTopic = new LinkedHashMap<String, SourcePartition>();
    ranges.keySet().forEach(partition -> onePerTopic.putIfAbsent(partition.topic(), partition));
    var parts = new CompletionCounter(done);
    inspection
        .metadata()
        .byLeader(onePerTopic.values())
        .forEach((leader, partitions) ->
            Batches.send(
                partitions,
                TOPICS_PER_REQUEST,
                (batch, sent) -> probe(leader, batch, sent),
                (partition, reason) ->
                    inspection
                        .findings()
                        .block("Topics cannot be read: " + reason + ".", RETRY, partition.topic()),
                parts));
    parts.close();
  }

  private void probe(
      Endpoint leader, List<SourcePartition> batch, Consumer<SourceResult<Integer>> done) {
    var ends = new LinkedHashMap<SourcePartition, Long>();
    batch.forEach(
        partition -> ends.put(partition, Objects.requireNonNull(ranges.get(partition)).end()));
    FetchQuery.probe(ends)
        .send(
            inspection.services(),
            inspection.source(),
            leader,
            result ->
                done.accept(
                    result.map(responses -> {
                      for (SourcePartition partition : batch) {
                        var data = responses.get(partition);
                        if (data == null) {
                          inspection
                              .findings()
                              .note(
                                  "The permission to read topics was not checked, because the source throttles this client.",
                                  "Run the check again.",
                                  partition.topic());
                        } else if (data.errorCode()
                            == WireError.TOPIC_AUTHORIZATION_FAILED.code()) {
                          denied.add(partition.topic());
                          inspection
                              .findings()
                              .block(
                                  "The mirror's user is not allowed to read topics.",
                                  "Grant it READ on the topics, or omit them with --exclude.",
                                  partition.topic());
                        }
                      }
                      return batch.size();
                    })));
  }
}
