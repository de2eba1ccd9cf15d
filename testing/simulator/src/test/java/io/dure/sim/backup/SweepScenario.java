package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.broker.request.Cluster;
import io.dure.model.BackupHealth;
import io.dure.model.Chunk;
import io.dure.rpc.BackupRequest;
import io.dure.sim.SimClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A tiered topic with several chunks, and what the controller knows about them. */
abstract class SweepScenario extends TierScenario {
  Map<String, byte[]> objects() {
    return site.store.objects().objects;
  }

  /** Returns the chunks of a topic, in the order of their keys. */
  List<Chunk> chunksOf(String topic) {
    return site
        .store
        .objects()
        .open(site.url())
        .listAll(Keys.ofPartition(site.partition(topic)))
        .stream()
        .map(it -> Keys.chunk(it.key()).orElseThrow().chunk())
        .toList();
  }

  /** Returns the offsets of these chunks, each as {@code FROM-END}. */
  List<String> offsetsOf(String topic) {
    return chunksOf(topic).stream().map(it -> it.from() + "-" + it.end()).toList();
  }

  /** Returns the URL of the only chunk with these offsets. */
  String urlOf(String topic, String offsets) {
    Chunk chunk = chunksOf(topic).get(offsetsOf(topic).indexOf(offsets));
    return site.url() + "/" + Keys.ofChunk(site.partition(topic), chunk);
  }

  /** Leaves the chunks that end at 2, 4 and 5, and the last record on the disks. */
  void createThreeChunks() {
    create("k=0", "k=1");
    offload(1);
    site.produce("t", "k=2", "k=3");
    offload(3);
    site.produce("t", "k=4");
    offload(4);
    assertThat(offsetsOf("t")).containsExactly("0-2", "2-4", "4-5");
  }

  void expirePoints() {
    for (int i = 0; i < 3; i++) {
      site.cluster.runForMs(ScriptedCluster.RETENTION_MS + 100);
      site.point();
    }
  }

  <R> R atController(BackupRequest<R> request) {
    Cluster cluster = site.brokers.alive().getFirst().view();
    var response = new SimClient.Pending<Optional<R>>();
    cluster
        .requests()
        .request(site.node(0), request, cluster.nowMs() + 10_000, Runnable::run, response);
    site.await("the response", response::isDone);
    return response.get().orElseThrow();
  }

  BackupHealth health() {
    return atController(new BackupRequest.Describe()).health().orElseThrow();
  }

  /** Returns the damaged offsets, with an exclamation mark if consumers cannot read them. */
  List<String> damage() {
    return health().damage().stream()
        .map(it -> it.topic() + ":" + it.from() + "-" + it.end() + (it.isUnreadable() ? "!" : ""))
        .toList();
  }

  long accept(String topic) {
    var response = atController(new BackupRequest.Accept(site.partition(topic), 0, Long.MAX_VALUE));
    assertThat(response.problem()).isEmpty();
    return response.offsets();
  }
}
