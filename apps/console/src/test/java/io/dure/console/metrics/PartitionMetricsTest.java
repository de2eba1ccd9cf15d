package io.dure.console.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.console.FakeNode;
import io.dure.console.node.Events;
import io.dure.http.Query;
import io.dure.operations.GroupLag;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartitionMetricsTest {
  private final FakeNode node = new FakeNode();

  PartitionMetricsTest() {
    node.brokers(3);
    node.topic("orders", 6, 3);
    node.unreachable = Set.of(new NodeId(2), new NodeId(3));
  }

  private List<String> metrics() throws IOException {
    var page = new MetricsPage(node, new Events(node::wallMs), new GroupLag(node, node.admin));
    byte[] body = page.handle(Query.of("GET", "/metrics", "", "")).body();
    return new String(body, StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void withoutAControllerUnreachableBrokersCountAsOffline() throws IOException {
    node.controller = Optional.empty();

    assertThat(metrics())
        .contains("dure_partitions_offline 4.0", "dure_partitions_under_replicated 2.0");
  }

  @Test
  void withAControllerTheMetadataDecides() throws IOException {
    assertThat(metrics())
        .contains("dure_partitions_offline 0.0", "dure_partitions_under_replicated 0.0");
  }
}
