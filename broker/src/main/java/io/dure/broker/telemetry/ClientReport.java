package io.dure.broker.telemetry;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The latest report of one client to this node.
 *
 * @param clientId client id from the request header. This and the other texts of the client are cut
 *     after 200 characters
 * @param software name and version of the client library
 * @param address the client's address, HOST:PORT
 * @param everyMs push interval of the client in milliseconds
 * @param labels of the client as a whole: its group, its transactional id, its rack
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
