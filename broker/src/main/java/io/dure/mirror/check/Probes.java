package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceErrors;
import io.dure.mirror.source.SourcePartition;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Fetches that return at most one batch, without waiting and without a session. */
final class Probes {
  /** The last version that identifies topics by name. */
  private static final int VERSION = 12;

  private Probes() {}

  /** Fetches from the given offsets. A throttled response contains no partitions. */
  static void send(
      Inspection inspection,
      Endpoint leader,
      Map<SourcePartition, Long> offsets,
      Consumer<SourceResult<Map<SourcePartition, FetchResponseData.PartitionData>>> done) {
    var request = new FetchRequestData().setMaxWaitMs(0).setMinBytes(0).setMaxBytes(1);
    offsets.forEach((partition, offset) ->
        request
            .topics()
            .add(
                new FetchRequestData.FetchTopic()
                    .setTopic(partition.topic())
                    .setPartitions(
                        List.of(
                            new FetchRequestData.FetchPartition()
                                .setPartition(partition.index())
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1)))));
    inspection
        .source()
        .link()
        .send(
            leader,
            SourceLink.Channel.VERIFY,
            new SourceLink.Call(
                ApiKeys.FETCH,
                VERSION,
                VERSION,
                _ -> request,
                inspection.services().timing().requestTimeoutMs()),
            inspection.services().home(),
            result -> done.accept(result.flatMap(it -> read((FetchResponseData) it.body()))));
  }

  private static SourceResult<Map<SourcePartition, FetchResponseData.PartitionData>> read(
      FetchResponseData response) {
    if (response.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(response.errorCode(), "READ on the topic");
    }
    var partitions = new HashMap<SourcePartition, FetchResponseData.PartitionData>();
    for (var topic : response.responses()) {
      for (var data : topic.partitions()) {
        partitions.put(new SourcePartition(topic.topic(), data.partitionIndex()), data);
      }
    }
    return new SourceResult.Ok<>(partitions);
  }
}
