package io.dure.bench;

import io.dure.test.BrokerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * MirrorMaker 2 in dedicated mode, with Kafka's standard JVM flags and one task per core. Its
 * clients are tuned for throughput: by default, it has one request with 16 KiB batches in flight.
 */
final class MirrorMaker implements Copier, AutoCloseable {
  static final String TOPIC = "mirrormaker";

  private static final String SETTINGS =
      """
      clusters=source,target
      source->target.enabled=true
      replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      emit.heartbeats.enabled=false
      sync.topic.acls.enabled=false
      replication.factor=1
      checkpoints.topic.replication.factor=1
      heartbeats.topic.replication.factor=1
      offset-syncs.topic.replication.factor=1
      config.storage.replication.factor=1
      offset.storage.replication.factor=1
      status.storage.replication.factor=1
      source.consumer.max.poll.records=2000
      source.consumer.receive.buffer.bytes=-1
      target.producer.batch.size=262144
      target.producer.send.buffer.bytes=-1
      target.producer.enable.idempotence=true
      target.producer.max.in.flight.requests.per.connection=5
      # The worker must remain in its group while it is suspended.
      target.session.timeout.ms=50000
      """;

  private final BrokerProcess process;

  MirrorMaker(Cluster source, Cluster target) throws IOException {
    Path config = target.directory().resolve("mirrormaker.properties");
    Files.writeString(
        config,
        String.join(
            "\n",
            SETTINGS,
            "source.bootstrap.servers=" + source.bootstrap(),
            "target.bootstrap.servers=" + target.bootstrap(),
            "source->target.topics=" + TOPIC,
            "tasks.max=" + Runtime.getRuntime().availableProcessors()));
    var command = new ArrayList<>(List.of(Cluster.java()));
    command.addAll(Cluster.KAFKA_FLAGS);
    command.addAll(List.of("-cp", System.getenv("BENCH_MIRRORMAKER_LIB") + "/*"));
    command.addAll(List.of("org.apache.kafka.connect.mirror.MirrorMaker", config.toString()));
    process =
        BrokerProcess.start(
            new ProcessBuilder(command), target.directory().resolve("mirrormaker.log"));
  }

  @Override
  public String name() {
    return TOPIC;
  }

  @Override
  public List<Long> pids() {
    if (!process.isAlive()) {
      throw new IllegalStateException("MirrorMaker has exited:\n" + process.logTail());
    }
    return List.of(process.pid());
  }

  @Override
  public void suspend() {
    process.freeze();
  }

  @Override
  public void resume() {
    process.thaw();
  }

  @Override
  public void close() {
    process.kill();
  }
}
