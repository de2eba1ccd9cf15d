package io.dure.broker.fetch;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.RequestContext;
import io.dure.wire.ClientSoftware;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * Prompts a consumer to refresh its metadata after another broker has stopped responding. Such a
 * broker does not close its connections, so the consumer would otherwise learn the new leaders only
 * when its fetch times out.
 *
 * <p>The protocol has no notification for this, so one partition of one response on each connection
 * carries NOT_LEADER_OR_FOLLOWER without a leader. The consumer requests metadata and fetches that
 * partition again from the same offset. Producers must not be prompted; see docs/design/api.md.
 *
 * <p>A connection is prompted once per failure, while a fenced broker has been silent for 1 to 60 s
 * and is not known to have exited. Clients that do not report their software are excluded, because
 * kafkajs would rejoin its group. A Java consumer may still send its metadata request to the frozen
 * broker, and then waits for its timeout.
 *
 * <p>The prompted partition is delayed by one request in Java, and by about 0.5 s in librdkafka.
 */
final class MetadataRefreshPrompt {
  /**
   * The silence after which consumers are no longer prompted, in milliseconds. By then, requests
   * with a default timeout have expired, so a prompt would only delay new consumers.
   */
  private static final long MAX_SILENCE_MS = 60_000;

  private MetadataRefreshPrompt() {}

  /** Returns the partitions of a response, one of them replaced by the prompt if it is due. */
  static Map<FetchItem.Key, PartitionData> addIfDue(
      Map<FetchItem.Key, PartitionData> found,
      Cluster cluster,
      RequestContext context,
      FetchResponseBuilder builder) {
    OptionalLong sinceMs = cluster.unresponsiveSinceMs();
    if (sinceMs.isEmpty() || cluster.nowMs() - sinceMs.getAsLong() > MAX_SILENCE_MS) {
      return found;
    }
    if (context.software().equals(ClientSoftware.UNKNOWN)) {
      return found; // this includes kafkajs, which would rejoin its group
    }
    Optional<FetchItem.Key> carrier =
        found.entrySet().stream()
            .filter(entry -> entry.getValue().errorCode() == WireError.NONE.code())
            .map(Map.Entry::getKey)
            .findFirst();
    if (carrier.isEmpty() || !context.signals().tryPromptRefresh(sinceMs.getAsLong())) {
      return found;
    }
    var prompted = new LinkedHashMap<>(found);
    prompted.put(carrier.get(), builder.rejected(carrier.get(), WireError.NOT_LEADER_OR_FOLLOWER));
    return prompted;
  }
}
