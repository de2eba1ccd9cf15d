package io.dure.broker.telemetry;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A client's latest report to this node.
 *
 * @param clientId the client ID from the request header. This and the other client-supplied strings
 *     are truncated to 200 characters
 * @param software the name and version of the client library
 * @param address the client's address, as HOST:PORT
 * @param everyMs the client's push interval in milliseconds
 * @param labels the client-level labels, such as its group, transactional ID and rack
 */
public record ClientReport(
    Uuid instance,
    String clientId,
    String software,
    String address,
    long silentForMs,
    int everyMs,
    Map<String, String> labels,
    Map<ClientMetric, Double> figures) {
  public ClientReport {
    labels = Map.copyOf(labels);
    figures = Map.copyOf(figures);
  }
}
