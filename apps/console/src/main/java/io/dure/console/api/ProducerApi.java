package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.AdminRequest.ListTopicProducers;
import io.dure.rpc.TopicProducer;
import java.util.List;
import java.util.Map;

/** Lists the clients that write to a topic, merged from all brokers. */
record ProducerApi(NodeView nodeView) {

  Response list(Query query) {
    String topic = TopicApi.topic(nodeView, query).name();
    Map<NodeId, ListTopicProducers.Response> responses =
        PeerConsoles.all(nodeView, node -> new ListTopicProducers(node, topic));
    List<TopicProducer> producers =
        TopicProducer.merge(
            responses.values().stream().flatMap(it -> it.producers().stream()).toList());
    List<Integer> missing =
        nodeView.image().brokers().stream()
            .filter(it -> !responses.containsKey(it.node()))
            .map(it -> it.node().value())
            .toList();
    record Result(boolean truncated, List<TopicProducer> producers, List<Integer> missingBrokers) {}
    boolean truncated = responses.values().stream().anyMatch(it -> it.truncated());
    return Response.of(new Result(truncated, producers, missing));
  }
}
