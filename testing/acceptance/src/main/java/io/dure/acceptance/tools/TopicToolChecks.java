package io.dure.acceptance.tools;

import static io.dure.acceptance.tools.Tool.CLIENT_METRICS;
import static io.dure.acceptance.tools.Tool.CONFIGS;
import static io.dure.acceptance.tools.Tool.TOPICS;

/** Tool checks for topics and configurations. */
final class TopicToolChecks {
  private final ToolRunner runner;

  TopicToolChecks(ToolRunner runner) {
    this.runner = runner;
  }

  void topics() throws Exception {
    runner
        .run(TOPICS, "--create --topic orders --partitions 3 --replication-factor 3")
        .succeedsWith("Created topic orders\\.");
    runner.run(TOPICS, "--create --topic plain").succeedsWith("Created topic plain\\.");
    runner.run(TOPICS, "--create --topic orders").failsWith("already exists");
    runner.run(TOPICS, "--create --topic orders --if-not-exists").succeedsWith();
    runner
        .run(TOPICS, "--create --topic placed --replica-assignment 1:2,2:3,3:1")
        .succeedsWith("Created topic placed");
    runner
        .run(
            TOPICS,
            "--create --topic set --config retention.ms=60000 --config cleanup.policy=compact")
        .succeedsWith("Created topic set");
    runner
        .run(TOPICS, "--create --topic wrong --config retention.ms=never")
        .failsWith("retention.ms");
    runner
        .run(TOPICS, "--create --topic wrong --replication-factor 9")
        .failsWith("replication factor");
    runner.run(TOPICS, "--create --topic 'a topic'").failsWith("illegal|invalid|[Tt]opic name");
    runner.run(TOPICS, "--list").succeedsWith("^orders$", "^plain$", "^placed$", "^set$");
    runner
        .run(TOPICS, "--describe --topic orders")
        .succeedsWith(
            "Topic: orders\\s+TopicId: \\S+\\s+PartitionCount: 3\\s+ReplicationFactor: 3",
            "Partition: 2\\s+Leader: \\d\\s+Replicas: \\d,\\d,\\d\\s+Isr: \\d,\\d,\\d");
    runner
        .run(TOPICS, "--describe --topic placed")
        .succeedsWith(
            "Partition: 0\\s+Leader: 1\\s+Replicas: 1,2\\s",
            "Partition: 2\\s+Leader: 3\\s+Replicas: 3,1\\s");
    runner
        .run(TOPICS, "--describe --topics-with-overrides")
        .succeedsWith("Topic: set", "cleanup.policy=compact", "retention.ms=60000")
        .doesNotPrint("Topic: orders");
    runner
        .run(TOPICS, "--describe --under-replicated-partitions")
        .succeedsWith()
        .doesNotPrint("Topic:");
    runner.run(TOPICS, "--describe --unavailable-partitions").succeedsWith().doesNotPrint("Topic:");
    runner
        .run(TOPICS, "--describe --under-min-isr-partitions")
        .succeedsWith()
        .doesNotPrint("Topic:");
    runner
        .run(TOPICS, "--describe --at-min-isr-partitions --topic orders")
        .succeedsWith()
        .doesNotPrint("Topic: orders");
    runner.run(TOPICS, "--describe --topic nowhere").failsWith("does not exist");
    runner.run(TOPICS, "--describe --topic nowhere --if-exists").succeedsWith();
    runner.run(TOPICS, "--alter --topic orders --partitions 6").succeedsWith();
    runner
        .run(TOPICS, "--describe --topic orders")
        .succeedsWith("PartitionCount: 6", "Partition: 5\\s+Leader: \\d");
    runner
        .run(TOPICS, "--alter --topic orders --partitions 2")
        .failsWith("6 partitions|currently has");
    runner.run(TOPICS, "--delete --topic plain").succeedsWith();
    runner.run(TOPICS, "--list").succeedsWith("^orders$").doesNotPrint("(?m)^plain$");
    runner.run(TOPICS, "--delete --topic plain").failsWith("does not exist");
  }

  void configs() throws Exception {
    runner
        .run(
            CONFIGS,
            "--alter --entity-type topics --entity-name orders --add-config retention.ms=3600000,min.insync.replicas=2")
        .succeedsWith("Completed updating config for topic orders");
    runner
        .run(CONFIGS, "--describe --entity-type topics --entity-name orders")
        .succeedsWith("retention.ms=3600000", "min.insync.replicas=2", "DYNAMIC_TOPIC_CONFIG");
    runner
        .run(CONFIGS, "--describe --all --entity-type topics --entity-name orders")
        .succeedsWith(
            "cleanup.policy=delete", "DEFAULT_CONFIG:log.cleanup.policy=delete", "segment.bytes=");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type topics --entity-name orders --delete-config retention.ms")
        .succeedsWith("Completed updating");
    runner
        .run(CONFIGS, "--describe --entity-type topics --entity-name orders")
        .succeedsWith()
        .doesNotPrint("retention.ms=3600000");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type topics --entity-name orders --add-config 'cleanup.policy=[compact,delete]'")
        .succeedsWith("Completed updating");
    runner.run(CONFIGS, "--describe --topic orders").succeedsWith("cleanup.policy=compact,delete");
    runner
        .run(CONFIGS, "--alter --topic orders --add-config no.such.key=1")
        .failsWith("no.such.key");
    runner
        .run(CONFIGS, "--alter --topic orders --delete-config cleanup.policy")
        .succeedsWith("Completed");
    runner.run(CONFIGS, "--describe --topic nowhere").succeedsWith("doesn't exist");
    runner
        .run(CONFIGS, "--describe --entity-type brokers --all --entity-name 1")
        .succeedsWith("node.id=1|log.retention.hours|num.partitions");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type brokers --entity-name 2 --add-config log.retention.ms=7200000")
        .succeedsWith("Completed updating config for broker 2");
    runner
        .run(CONFIGS, "--describe --entity-type brokers --entity-name 2")
        .succeedsWith("log.retention.ms=7200000", "DYNAMIC_BROKER_CONFIG");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type brokers --entity-name 2 --delete-config log.retention.ms")
        .succeedsWith("Completed");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type brokers --entity-default --add-config log.retention.ms=86400000")
        .succeedsWith("Completed updating default config for brokers");
    runner
        .run(CONFIGS, "--describe --entity-type brokers --entity-default")
        .succeedsWith("log.retention.ms=86400000");
    runner.run(CONFIGS, "--describe --all --topic orders").succeedsWith("retention.ms=86400000");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type brokers --entity-default --delete-config log.retention.ms")
        .succeedsWith("Completed");
    runner
        .run(
            CONFIGS,
            "--alter --entity-type groups --entity-name readers --add-config consumer.session.timeout.ms=50000")
        .succeedsWith("Completed updating config for group readers");
    runner
        .run(CONFIGS, "--describe --entity-type groups --entity-name readers")
        .succeedsWith("consumer.session.timeout.ms=50000");
    runner
        .run(CONFIGS, "--describe --group readers --all")
        .succeedsWith("consumer.heartbeat.interval.ms=");
    runner
        .run(CONFIGS, "--alter --group readers --delete-config consumer.session.timeout.ms")
        .succeedsWith("Completed");
    runner
        .run(CONFIGS, "--describe --entity-type broker-loggers --entity-name 1")
        .succeedsWith("root=|ROOT=|INFO|WARN");
  }

  void clientMetrics() throws Exception {
    runner
        .run(
            CLIENT_METRICS,
            "--alter --name cm --metrics org.apache.kafka.producer. --interval 30000 --match client_software_name=apache.*")
        .succeedsWith("Altered|altered|Completed");
    runner.run(CLIENT_METRICS, "--list").succeedsWith("^cm$");
    runner
        .run(CLIENT_METRICS, "--describe --name cm")
        .succeedsWith("interval.ms=30000", "org.apache.kafka.producer");
    runner
        .run(CONFIGS, "--describe --entity-type client-metrics --entity-name cm")
        .succeedsWith("interval.ms=30000");
    runner.run(CLIENT_METRICS, "--delete --name cm").succeedsWith();
    runner.run(CLIENT_METRICS, "--list").succeedsWith().doesNotPrint("(?m)^cm$");
  }
}
