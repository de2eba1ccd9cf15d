package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.source.SourceRequests;
import io.dure.model.MirrorOptions;
import io.dure.runtime.loop.Async;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * The state that the parts of one check share. Confined to the home event loop.
 *
 * @param version see {@link SourceVersion}
 * @param topics the topics that would be copied, sorted by name
 * @param sampleUntilMs the monotonic time after which no further partition is sampled
 */
record Inspection(
    MirrorServices services,
    Source source,
    SourceMetadata metadata,
    String version,
    MirrorOptions options,
    MirrorSelection selection,
    List<SourceMetadata.Topic> topics,
    long sampleUntilMs,
    Findings findings) {

  static Inspection of(
      MirrorServices services,
      Source source,
      SourceMetadata metadata,
      String version,
      MirrorOptions options,
      long sampleUntilMs) {
    MirrorSelection selection = MirrorSelection.of(options);
    List<SourceMetadata.Topic> topics =
        metadata.topics().values().stream()
            .filter(it -> selection.copiesTopic(it.name(), it.internal()))
            .toList();
    var findings = new Findings();
    if (topics.size() > MirrorImage.MAX_TOPICS) {
      findings.block(
          "%d topics are selected, but a mirror can have at most %d. The other topics were not checked."
              .formatted(topics.size(), MirrorImage.MAX_TOPICS),
          "Divide the topics among several mirrors with --topics.");
      topics = topics.subList(0, MirrorImage.MAX_TOPICS);
    }
    return new Inspection(
        services, source, metadata, version, options, selection, topics, sampleUntilMs, findings);
  }

  ClusterImage image() {
    return services.cluster().image();
  }

  SourceRequests requests() {
    return new SourceRequests(source.link(), services.home(), services.timing().requestTimeoutMs());
  }

  List<String> names() {
    return topics.stream().map(SourceMetadata.Topic::name).toList();
  }

  List<SourcePartition> partitions() {
    return topics.stream().flatMap(SourceMetadata.Topic::partitions).toList();
  }

  /** Asks the brokers until one responds. The step fails if none does. */
  <T> Async<T> askAny(SourceRequests.Query<T> query) {
    Async<SourceResult<T>> sent =
        (done, _) -> requests().askAny(List.copyOf(metadata.brokers().values()), query, done);
    return sent.map(SourceResult::orElseThrow);
  }

  /** Fetches at these offsets. The step fails if the request does. */
  Async<Map<SourcePartition, FetchResponseData.PartitionData>> probe(
      Endpoint leader, Map<SourcePartition, Long> offsets) {
    Async<SourceResult<Map<SourcePartition, FetchResponseData.PartitionData>>> sent =
        (done, _) -> FetchQuery.probe(offsets).send(services, source, leader, done);
    return sent.map(SourceResult::orElseThrow);
  }
}
