package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.mirror.coordinator.RangeReader;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.source.SourceRequests;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Reads the offset ranges of the source's partitions, and checks that their records can be read.
 */
final class RecordsCheck {
  private static final int TOPICS_PER_REQUEST = 1_000;
  private static final String RETRY = "Correct the cause, and run the check again.";

  private final Inspection inspection;
  private final Map<SourcePartition, SourceRange> ranges = new LinkedHashMap<>();
  private final Set<String> denied = new HashSet<>();

  RecordsCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  /** Returns the number of offsets in a partition, or 0 if it is unknown. */
  long offsets(SourcePartition partition) {
    SourceRange range = ranges.get(partition);
    return range == null ? 0 : Math.max(0, range.highWatermark() - range.start());
  }

  /** Returns the ranges that could be read. Must complete before {@link #run}. */
  Async<Map<SourcePartition, SourceRange>> readRanges() {
    List<SourcePartition> partitions = inspection.partitions();
    return RangeReader.read(inspection.source(), inspection.metadata(), partitions)
        .accept(
            read -> partitions.forEach(it -> addRange(it, Objects.requireNonNull(read.get(it)))))
        .map(_ -> ranges);
  }

  Async<Unit> run() {
    return checkPermissions()
        .map(_ -> readable())
        .then(readable -> new FormatCheck(inspection).run(readable));
  }

  private List<FormatCheck.Range> readable() {
    return ranges.entrySet().stream()
        .filter(it -> offsets(it.getKey()) > 0 && !denied.contains(it.getKey().topic()))
        .map(it ->
            new FormatCheck.Range(
                it.getKey(), it.getValue().start(), it.getValue().highWatermark()))
        .toList();
  }

  private void addRange(SourcePartition partition, SourceResult<SourceRange> result) {
    result.handle(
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
  private Async<Unit> checkPermissions() {
    var onePerTopic = new LinkedHashMap<String, SourcePartition>();
    ranges.keySet().forEach(partition -> onePerTopic.putIfAbsent(partition.topic(), partition));
    var byLeader = inspection.metadata().byLeader(onePerTopic.values());
    return Async.all(byLeader.entrySet(), it -> checkPermissions(it.getKey(), it.getValue()));
  }

  private Async<Unit> checkPermissions(Endpoint leader, List<SourcePartition> partitions) {
    return SourceRequests.inBatches(
        partitions,
        TOPICS_PER_REQUEST,
        batch -> probe(leader, batch).map(_ -> batch.size()),
        (partition, reason) ->
            inspection
                .findings()
                .block("Topics cannot be read: " + reason + ".", RETRY, partition.topic()));
  }

  private Async<Unit> probe(Endpoint leader, List<SourcePartition> batch) {
    var ends = new LinkedHashMap<SourcePartition, Long>();
    batch.forEach(partition ->
        ends.put(partition, Objects.requireNonNull(ranges.get(partition)).highWatermark()));
    return inspection
        .probe(leader, ends)
        .accept(responses -> batch.forEach(it -> onProbed(it.topic(), responses.get(it))));
  }

  private void onProbed(String topic, FetchResponseData.@Nullable PartitionData data) {
    Findings findings = inspection.findings();
    if (data == null) {
      findings.note(
          "The permission to read topics was not checked, because the source throttles this client.",
          "Run the check again.",
          topic);
    } else if (data.errorCode() == WireError.TOPIC_AUTHORIZATION_FAILED.code()) {
      denied.add(topic);
      findings.block(
          "The mirror's user is not allowed to read topics.",
          "Grant it READ on the topics, or omit them with --exclude.",
          topic);
    }
  }
}
