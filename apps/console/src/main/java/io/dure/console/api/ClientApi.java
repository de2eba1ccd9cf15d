package io.dure.console.api;

import static org.apache.kafka.common.config.ConfigResource.Type.CLIENT_METRICS;

import io.dure.console.node.LocalNode;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.ConfigResource;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Clients;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/**
 * Lists the clients that push metrics (KIP-714), as seen by the broker that receives the metrics.
 */
public record ClientApi(NodeView nodeView) {
  /** The maximum number of clients listed per broker. */
  static final int MAX_CLIENTS = 200;

  /** Lists the clients of all brokers. Brokers that do not respond are omitted. */
  Response list(Query query) {
    var json = new JsonWriter().begin().put("most", MAX_CLIENTS);
    PeerConsoles.write(json, "clients", nodeView, new Clients(query.value("filter").orElse("")));
    return Response.json(json.end().toString());
  }

  /** Returns the clients of this broker. */
  public static String local(LocalNode nodeView, String filter) {
    var json = new JsonWriter().beginArray();
    for (LocalNode.Client client : nodeView.clients(filter, MAX_CLIENTS)) {
      json.begin()
          .put("client", client.clientId())
          .put("instance", client.instance())
          .put("software", client.software())
          .put("address", client.address())
          .put("silentMs", client.silentMs())
          .put("everyMs", client.pushIntervalMs());
      json.put("labels", new TreeMap<>(client.labels()));
      json.put("figures", new TreeMap<>(client.figures())).end();
    }
    return json.endArray().toString();
  }

  /**
   * Creates the subscription {@code all}, which requests Kafka's standard metrics. An existing one
   * is not changed, because the page does not show it.
   */
  Response subscribe(Query query, ClusterClient client) {
    Map<String, String> wanted = Map.of("metrics", "org.apache.kafka.", "interval.ms", "10000");
    var resource = new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, "all");
    Map<String, String> existing = nodeView.image().configs().of(resource);
    if (!existing.isEmpty() && !existing.equals(wanted)) {
      throw new ClusterClient.Rejected(
          "the subscription all already exists with other settings; change it on the command line");
    }
    List<AlterableConfig> settings =
        new TreeMap<>(wanted)
            .entrySet().stream()
                .map(it -> new AlterableConfig().setName(it.getKey()).setValue(it.getValue()))
                .toList();
    client.alterConfigs(nodeView.self(), CLIENT_METRICS, "all", settings);
    return Response.of(Map.of("subscription", "all"));
  }
}
