package io.dure.mirror.verify;

import io.dure.base.TopicId;
import io.dure.broker.request.Ids;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourceMetadata;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Reads one partition of a mirrored topic from the source's leader, without a fetch session. */
record SourceReader(
    MirrorServices services,
    MirrorImage mirror,
    MirroredTopic topic,
    int index,
    SourceMetadata.Leader leader) {

  /**
   * Fetches once, without waiting for records.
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
    var partition =
        new FetchRequestData.FetchPartition()
            .setPartition(index)
            .setFetchOffset(offset)
            .setLastFetchedEpoch(lastEpoch)
            .setCurrentLeaderEpoch(leader.epoch())
            .setPartitionMaxBytes(maxBytes);
    var request =
        new FetchRequestData()
            .setMaxBytes(maxBytes)
            .setIsolationLevel((byte) (readCommitted ? 1 : 0))
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopic(topic.name())
                        .setTopicId(Ids.wire(topic.sourceId()))
                        .setPartitions(List.of(partition))));
    int maxVersion =
        topic.sourceId().equals(TopicId.ZERO) ? 12 : ApiKeys.FETCH.latestVersion(false);
    var call =
        new SourceLink.Call(
            ApiKeys.FETCH, 12, maxVersion, _ -> request, services.timing().requestTimeoutMs());
    Optional<MirrorImage> current = services.cluster().image().mirrors().mirror(mirror.id());
    if (current.isEmpty()) {
      onFailure.accept("The mirror was deleted.");
      return;
    }
    services
        .sources()
        .of(current.get())
        .link()
        .send(
            leader.endpoint(),
            SourceLink.Channel.VERIFY,
            call,
            services.home(),
            result ->
                result.handle(
                    response -> onResponse((FetchResponseData) response.body(), onData, onFailure),
                    onFailure));
  }

  /** Passes the partition on unless it has an error other than OFFSET_OUT_OF_RANGE. */
  private static void onResponse(
      FetchResponseData response,
      Consumer<FetchResponseData.PartitionData> onData,
      Consumer<String> onFailure) {
    Optional<FetchResponseData.PartitionData> data =
        response.responses().stream().flatMap(it -> it.partitions().stream()).findFirst();
    short error = data.map(FetchResponseData.PartitionData::errorCode).orElse(response.errorCode());
    if (data.isPresent() && (error == 0 || error == WireError.OFFSET_OUT_OF_RANGE.code())) {
      onData.accept(data.get());
    } else {
      onFailure.accept(
          "The source rejected the fetch with %s.".formatted(Errors.forCode(error).name()));
    }
  }
}
