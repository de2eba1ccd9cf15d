package io.dure.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.console.FakeNode;
import io.dure.console.node.LocalNode.LocalReplica;
import io.dure.metadata.team.TeamsImage;
import io.dure.model.Traffic;
import io.dure.operations.GroupLag;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicMetricsTest {
  private final FakeNode node = new FakeNode();
  private final Series page = new Series(TeamsImage.EMPTY);
  private final List<LocalReplica> replicas = new ArrayList<>();
  private final Map<TopicId, Traffic> traffic = new HashMap<>();

  TopicMetricsTest() {
    node.brokers(1);
  }

  private void topic(String name, long sizeBytes) {
    node.topic(name, 2, 1);
    replicas.add(new LocalReplica(FakeNode.partition(name, 0), sizeBytes, 0));
  }

  private List<String> lines() throws IOException {
    var bytes = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(bytes, page.all());
    return bytes.toString(UTF_8).lines().filter(it -> !it.startsWith("#")).toList();
  }

  private List<String> topics() throws IOException {
    TopicMetrics.add(page, node.image(), replicas, traffic);
    return lines();
  }

  @Test
  void replicasAreSummedAndDeletedTopicsHaveNoName() throws IOException {
    topic("orders", 300);
    replicas.add(new LocalReplica(FakeNode.partition("orders", 1), 400, 0));
    replicas.add(new LocalReplica(FakeNode.partition("deleted", 0), 50, 0));
    traffic.put(FakeNode.topicId("orders"), new Traffic(7, 70, 140));
    traffic.put(FakeNode.topicId("deleted"), new Traffic(1, 1, 1));

    assertThat(topics())
        .containsExactlyInAnyOrder(
            "dure_topic_size_bytes{topic=\"orders\"} 700.0",
            "dure_topic_records_appended_total{topic=\"orders\"} 7.0",
            "dure_topic_appended_bytes_total{topic=\"orders\"} 70.0",
            "dure_topic_fetched_bytes_total{topic=\"orders\"} 140.0",
            "dure_topics_omitted 0.0",
            "dure_deleted_topics_bytes 50.0");
  }

  @Test
  void largestAndBusiestTopicsAreReported() throws IOException {
    for (int i = 0; i < 300; i++) {
      topic("t" + i, i);
    }
    traffic.put(FakeNode.topicId("t0"), new Traffic(1, 1 << 20, 0));

    List<String> lines = topics();

    assertThat(lines)
        .filteredOn(it -> it.startsWith("dure_topic_size_bytes"))
        .hasSize(TopicMetrics.MAX_TOPICS)
        .contains(
            "dure_topic_size_bytes{topic=\"t299\"} 299.0",
            "dure_topic_size_bytes{topic=\"t0\"} 0.0")
        .noneMatch(it -> it.contains("\"t1\""));
    assertThat(lines).contains("dure_topics_omitted 100.0");
  }

  @Test
  void lagIsSummedByTopicUnlessAPartitionIsUnknown() throws IOException {
    var lags = new TopicLags();
    lags.addGroup(
        "a\"b",
        List.of(
            new GroupLag.Lag("orders", 0, 10, 0, 15, 2),
            new GroupLag.Lag("orders", 1, 0, 0, 1, 30),
            new GroupLag.Lag("silent", 0, 0, 0, 9, 1),
            new GroupLag.Lag("silent", 1, 0, 0, -1, -1)),
        List.of(
            new GroupLag.Uncommitted("orders", 2, 40), new GroupLag.Uncommitted("orders", 3, 0)));
    lags.addTo(page);

    assertThat(lines())
        .containsExactlyInAnyOrder(
            "dure_topic_lag_records{group=\"a\\\"b\",topic=\"orders\"} 6.0",
            "dure_topic_lag_seconds{group=\"a\\\"b\",topic=\"orders\"} 30.0",
            "dure_topic_lag_uncounted_partitions{group=\"a\\\"b\",topic=\"orders\"} 1.0",
            "dure_topic_lags_omitted 0.0");
  }

  @Test
  void smallestLagsAreOmitted() throws IOException {
    var lags = new TopicLags();
    for (int i = 0; i <= TopicLags.MAX_PAIRS; i++) {
      lags.addGroup("g", List.of(new GroupLag.Lag("t" + i, 0, 0, 0, i, 1)), List.of());
    }
    lags.addTo(page);

    assertThat(lines())
        .hasSize(2 * TopicLags.MAX_PAIRS + 1)
        .contains("dure_topic_lags_omitted 1.0")
        .noneMatch(it -> it.contains("\"t0\""));
  }
}
