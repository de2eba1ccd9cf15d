package io.dure.sim.cost;

import static io.dure.sim.cost.Allowance.EACH_SEGMENT;
import static io.dure.sim.cost.SizedCluster.FIRST;
import static io.dure.sim.cost.SizedCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.rpc.AdminRequest;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The requests of the broker without its features. */
final class RequestScenarios {
  private RequestScenarios() {}

  /** The broker restarts before each read, so that none profits from an earlier one. */
  static void reads(SizedCluster site) {
    var requests = new Requests(site);
    long end = site.log().endOffset();
    requests.set(
        "isolationLevel",
        1,
        "forgottenTopicsData",
        List.of(),
        "partitionMaxBytes",
        2_000,
        "minBytes",
        1,
        "maxWaitMs",
        500);
    for (long offset : List.of(0L, end * 2 / 5, end - 2)) {
      site.restart();
      var response = (FetchResponseData) requests.send(ApiKeys.FETCH, "fetchOffset", offset);
      assertThat(response.responses().getFirst().partitions().getFirst().records().sizeInBytes())
          .isPositive();
    }
    site.measure(
        "two consumers in different segments",
        () -> {
          for (int i = 0; i < 10; i++) {
            requests.call(ApiKeys.FETCH, "fetchOffset", end / 3 * (1 + i % 2) + i);
          }
        });
    for (long time : List.of(-3L, 0L, site.wallMs() - Content.AGE_MS * 2 / 5, site.wallMs())) {
      site.restart();
      requests.send(ApiKeys.LIST_OFFSETS, "timestamp", time);
    }
    for (long kind : List.of(-1L, -2L, -4L, -5L, -6L)) {
      requests.send(ApiKeys.LIST_OFFSETS, "timestamp", kind);
    }
    requests.send(ApiKeys.OFFSET_FOR_LEADER_EPOCH);
    requests.send(ApiKeys.DESCRIBE_PRODUCERS);
  }

  static void deletions(SizedCluster site) {
    var requests = new Requests(site);
    TopicId id = site.partition().topic();
    site.measure(
        ApiKeys.DELETE_RECORDS.name,
        () -> {
          requests.call(ApiKeys.DELETE_RECORDS, "offset", site.log().endOffset() * 2 / 5);
          site.cluster.runForMs(TaskScenarios.FREE_MS);
        },
        EACH_SEGMENT);
    requests.set("name", Optional.empty());
    requests.send(ApiKeys.DELETE_TOPICS);
    requests.send(new AdminRequest.ListDeletedTopics(Optional.empty()));
    requests.send(new AdminRequest.RestoreTopic(id, TOPIC));
    requests.call(ApiKeys.DELETE_TOPICS);
    site.measure(
        "PurgeTopic",
        () -> {
          requests.call(new AdminRequest.PurgeTopic(id));
          site.cluster.runForMs(TaskScenarios.FREE_MS);
        },
        EACH_SEGMENT);
    assertThat(site.cluster.disk(FIRST).files()).noneMatch(it -> it.startsWith(TOPIC));
  }
}
