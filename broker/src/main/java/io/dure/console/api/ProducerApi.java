package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.metadata.BrokerImage;
import io.dure.rpc.AdminRequest.ListTopicProducers;
import io.dure.rpc.TopicProducer;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Map;

/** Lists the clients that write to a topic, merged from all brokers. */
final class ProducerApi {
  private final NodeView nodeView;

  ProducerApi(NodeView nodeView) {
    this.nodeView = nodeView;
  }

  Response list(Query query) {
    String topic = TopicApi.topic(nodeView, query).name();
    Map<NodeId, ListTopicProducers.Response> responses =
        PeerConsoles.all(nodeView, node -> new ListTopicProducers(node, topic));
    List<TopicProducer> producers =
        TopicProducer.merge(
            responses.values().stream().flatMap(it -> it.producers().stream()).toList());
    var json =
        new JsonWriter()
            .begin()
            .put("truncated", responses.values().stream().anyMatch(it -> it.truncated()))
            .array("producers", into -> producers.forEach(it -> write(into, it)))
            .array(
                "missingBrokers",
                into ->
                    nodeView.image().brokers().stream()
                        .map(BrokerImage::node)
                        .filter(node -> !responses.containsKey(node))
                        .forEach(node -> into.item(node.value())));
    return Response.json(json.end().toString());
  }

  private static void write(JsonWriter json, TopicProducer producer) {
    json.begin()
        .put("clientId", producer.clientId())
        .put("principal", producer.principal())
        .put("host", producer.host())
        .put("records", producer.records())
        .put("recordsPerSecond", producer.recordsPerSecond())
        .put("bytesPerSecond", producer.bytesPerSecond())
        .put("lastWriteMs", producer.lastWriteMs())
        .end();
  }
}
