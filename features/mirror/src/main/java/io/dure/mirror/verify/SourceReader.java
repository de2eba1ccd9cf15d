package io.dure.mirror.verify;

import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Reads one partition of a mirrored topic from the source's leader, without a fetch session. */
record SourceReader(
    MirrorServices services,
    MirrorImage mirror,
    MirroredTopic topic,
    int index,
    SourceMetadata.Leader leader) {

  private static final long THROTTLED_RETRY_MS = 100;

  /**
   * Fetches without waiting for records. A throttled fetch is repeated until the request timeout,
   * because a comparison that began again would exhaust the quota at the same point.
   *
   * @param lastEpoch the source's epoch of the batch before {@code offset}, or -1
   */
  void fetch(
      long offset,
      int lastEpoch,
      int maxBytes,
      boolean readCommitted,
      Consumer<FetchResponseData.PartitionData> onData,
      Consumer<String> onFailure) {
    var position = new FetchQuery.Position(topic.sourceId(), offset, lastEpoch, leader.epoch());
    long deadlineMs = services.cluster().nowMs() + services.timing().requestTimeoutMs();
    send(
        new FetchQuery(Map.of(partition(), position), maxBytes, readCommitted),
        deadlineMs,
        onData,
        onFailure);
  }

  private SourcePartition partition() {
    return new SourcePartition(topic.name(), index);
  }

  private void send(
      FetchQuery query,
      long deadlineMs,
      Consumer<FetchResponseData.PartitionData> onData,
      Consumer<String> onFailure) {
    Optional<MirrorImage> current = services.cluster().image().mirrors().mirror(mirror.id());
    if (current.isEmpty()) {
      onFailure.accept("The mirror was deleted.");
      return;
    }
    Consumer<Map<SourcePartition, FetchResponseData.PartitionData>> onPartitions =
        all -> {
          if (all.isEmpty() && services.cluster().nowMs() < deadlineMs) {
            services
                .home()
                .schedule(THROTTLED_RETRY_MS, () -> send(query, deadlineMs, onData, onFailure));
          } else {
            onResponse(all.get(partition()), onData, onFailure);
          }
        };
    query.send(
        services,
        services.sources().of(current.get()),
        leader.endpoint(),
        result -> result.handle(onPartitions, onFailure));
  }

  /** Passes the partition on unless it has an error other than OFFSET_OUT_OF_RANGE. */
  private static void onResponse(
      FetchResponseData.@Nullable PartitionData data,
      Consumer<FetchResponseData.PartitionData> onData,
      Consumer<String> onFailure) {
    if (data == null) {
      onFailure.accept(
          "The source omitted the partition, as it does when it throttles a client. Raise the quota of the mirror's user or of the client ID dure-mirror on the source.");
    } else if (data.errorCode() == 0 || data.errorCode() == WireError.OFFSET_OUT_OF_RANGE.code()) {
      onData.accept(data);
    } else {
      onFailure.accept(
          "The source rejected the fetch with %s."
              .formatted(Errors.forCode(data.errorCode()).name()));
    }
  }
}
