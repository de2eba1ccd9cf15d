package io.dure.exchanges;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Configuration requests for topics, brokers, loggers, groups, and client metrics. */
final class ConfigExchanges {
  private static final String TOPIC = "tuned";

  /** Topic settings that exist only in Dure. */
  private static final Set<String> NOT_RECORDED =
      Set.of(
          "durability",
          "backup.enable",
          "registry.enable",
          "registry.id",
          "deletion.protection",
          "description",
          "restore.window.ms",
          "record.rule",
          "schema.validation",
          "confluent.key.schema.validation",
          "confluent.key.subject.name.strategy",
          "confluent.value.schema.validation",
          "confluent.value.subject.name.strategy",
          "share.deliver.later.enable",
          "share.retention.bytes");

  private static final int TOPICS = 2;
  private static final int BROKERS = 4;
  private static final int LOGGERS = 8;
  private static final int METRICS = 16;
  private static final int GROUPS = 32;

  /**
   * @param kind 0 set, 1 delete, 2 append, 3 subtract
   */
  record Op(int kind, String key, @Nullable String value) {}

  private final Exchange exchange;

  private ConfigExchanges(Exchange exchange) {
    this.exchange = exchange;
  }

  static void run(Exchange exchange) {
    var all = new ConfigExchanges(exchange);
    exchange.topic(TOPIC, 1);
    all.incremental();
    all.brokers();
    all.loggers();
    all.metricsAndGroups();
    all.replacing();
    all.described();
    all.listed();
  }

  // ---- topics

  private void incremental() {
    for (boolean only : new boolean[] {true, false}) {
      topic("set", only, new Op(0, "retention.ms", "3600000"));
      topic("set to a non-numeric value", only, new Op(0, "retention.ms", "soon"));
      topic("set to null", only, new Op(0, "retention.ms", null));
      topic("set to an empty string", only, new Op(0, "retention.ms", ""));
      topic("set below the minimum", only, new Op(0, "segment.bytes", "-1"));
      topic("set to an invalid boolean", only, new Op(0, "preallocate", "maybe"));
      topic("set to an invalid choice", only, new Op(0, "compression.type", "zip"));
      topic("set an unknown key", only, new Op(0, "no.such", "1"));
      topic("set with whitespace", only, new Op(0, "retention.ms", " 7200000 "));
      topic("append to a non-list value", only, new Op(2, "retention.ms", "1"));
      topic("append to an unknown key", only, new Op(2, "no.such", "1"));
      topic("append", only, new Op(2, "cleanup.policy", "compact"));
      topic("append again", only, new Op(2, "cleanup.policy", "compact"));
      topic("append an invalid choice", only, new Op(2, "cleanup.policy", "shrink"));
      topic("subtract", only, new Op(3, "cleanup.policy", "compact"));
      topic("subtract an absent element", only, new Op(3, "cleanup.policy", "compact"));
      topic("subtract all", only, new Op(3, "cleanup.policy", "delete"));
      topic("set to both", only, new Op(0, "cleanup.policy", "compact,delete"));
      topic("set a duplicate element", only, new Op(0, "cleanup.policy", "delete,delete"));
      topic("delete", only, new Op(1, "cleanup.policy", null));
      topic("delete with a value", only, new Op(1, "retention.ms", "1"));
      topic("delete an unset key", only, new Op(1, "retention.bytes", null));
      topic("delete an unknown key", only, new Op(1, "no.such", null));
      topic("unknown operation", only, new Op(9, "retention.ms", "1"));
      topic(
          "one valid and one unknown key",
          only,
          new Op(0, "retention.ms", "1"),
          new Op(0, "no.such", "1"));
      topic("duplicate key", only, new Op(0, "retention.ms", "1"), new Op(1, "retention.ms", null));
      topic("no changes", only);
      topic(
          "minimum lag above maximum lag",
          only,
          new Op(0, "min.compaction.lag.ms", "10"),
          new Op(0, "max.compaction.lag.ms", "5"));
      topic(
          "local retention above total retention",
          only,
          new Op(0, "local.retention.ms", "5000"),
          new Op(0, "retention.ms", "10"));
      topic("min ISR below one", only, new Op(0, "min.insync.replicas", "0"));
      topic("min ISR above the replication factor", only, new Op(0, "min.insync.replicas", "3"));
      topic("reset min ISR", only, new Op(1, "min.insync.replicas", null));
      for (String limit : List.of("0", "1", "2147483639", "2147483647")) {
        topic("record limit " + limit, only, new Op(0, "max.decompressed.message.bytes", limit));
      }
      topic("reset record limit", only, new Op(1, "max.decompressed.message.bytes", null));
      topic("remote storage", only, new Op(0, "remote.storage.enable", "true"));
      topic(
          "throttled replicas",
          only,
          new Op(0, "leader.replication.throttled.replicas", "0:1,1:1"));
      topic(
          "invalid throttled replicas",
          only,
          new Op(0, "leader.replication.throttled.replicas", "x"));
      topic(
          "reset throttled replicas",
          only,
          new Op(1, "leader.replication.throttled.replicas", null));
      alter("unknown topic", only, TOPICS, "nosuch", new Op(0, "retention.ms", "1"));
      alter("empty topic name", only, TOPICS, "", new Op(0, "retention.ms", "1"));
      alter("invalid topic name", only, TOPICS, "a b", new Op(0, "retention.ms", "1"));
      alter("unknown resource type", only, 99, "x", new Op(0, "retention.ms", "1"));
      alter("resource type 0", only, 0, "x", new Op(0, "retention.ms", "1"));
    }
    exchange.sendAndRecord(
        "duplicate resource",
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        1,
        two(change(false, TOPICS, TOPIC, new Op(0, "retention.ms", "1"))));
  }

  private static IncrementalAlterConfigsRequestData two(IncrementalAlterConfigsRequestData one) {
    one.resources().mustAdd(one.resources().iterator().next().duplicate());
    return one;
  }

  private void topic(String what, boolean only, Op... ops) {
    alter(what, only, TOPICS, TOPIC, ops);
  }

  private void alter(String what, boolean only, int type, String name, Op... ops) {
    for (int v = only ? 1 : 0; v <= 1; v++) {
      exchange.sendAndRecord(
          what + " (" + type + ")" + (only ? " (validate only)" : ""),
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          v,
          change(only, type, name, ops));
    }
  }

  static IncrementalAlterConfigsRequestData change(boolean only, int type, String name, Op... ops) {
    var configs = new IncrementalAlterConfigsRequestData.AlterableConfigCollection();
    for (Op op : ops) {
      configs.mustAdd(
          new IncrementalAlterConfigsRequestData.AlterableConfig()
              .setName(op.key())
              .setConfigOperation((byte) op.kind())
              .setValue(op.value()));
    }
    var resources = new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
    resources.add(
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType((byte) type)
            .setResourceName(name)
            .setConfigs(configs));
    return new IncrementalAlterConfigsRequestData().setValidateOnly(only).setResources(resources);
  }

  // ---- brokers and other resources

  private void brokers() {
    for (String broker : List.of("1", "")) {
      String of = broker.isEmpty() ? " for all brokers" : " for one broker";
      alter("set" + of, false, BROKERS, broker, new Op(0, "log.retention.ms", "7200000"));
      alter(
          "set an invalid value" + of, false, BROKERS, broker, new Op(0, "log.retention.ms", "x"));
      alter("append" + of, false, BROKERS, broker, new Op(2, "log.cleanup.policy", "compact"));
      alter("subtract" + of, false, BROKERS, broker, new Op(3, "log.cleanup.policy", "compact"));
      alter(
          "append to a non-list value" + of,
          false,
          BROKERS,
          broker,
          new Op(2, "log.retention.ms", "1"));
      alter("set a read-only key" + of, false, BROKERS, broker, new Op(0, "node.id", "3"));
      alter("set an unknown key" + of, false, BROKERS, broker, new Op(0, "no.such", "3"));
      alter(
          "set a throttle" + of,
          false,
          BROKERS,
          broker,
          new Op(0, "leader.replication.throttled.rate", "1000000"));
      alter(
          "set a negative throttle" + of,
          false,
          BROKERS,
          broker,
          new Op(0, "leader.replication.throttled.rate", "-5"));
      alter(
          "delete a throttle" + of,
          false,
          BROKERS,
          broker,
          new Op(1, "leader.replication.throttled.rate", null));
      alter("set min ISR" + of, false, BROKERS, broker, new Op(0, "min.insync.replicas", "1"));
      alter("delete min ISR" + of, false, BROKERS, broker, new Op(1, "min.insync.replicas", null));
      alter(
          "delete" + of,
          false,
          BROKERS,
          broker,
          new Op(1, "log.retention.ms", null),
          new Op(1, "log.cleanup.policy", null));
    }
    alter("unknown broker", false, BROKERS, "77", new Op(0, "log.retention.ms", "1"));
    alter("non-numeric broker ID", false, BROKERS, "x", new Op(0, "log.retention.ms", "1"));
    alter("negative broker ID", false, BROKERS, "-1", new Op(0, "log.retention.ms", "1"));
  }

  private void loggers() {
    alter("level", true, LOGGERS, "1", new Op(0, "root", "INFO"));
    alter("invalid level", true, LOGGERS, "1", new Op(0, "root", "LOUD"));
    alter("unknown logger", true, LOGGERS, "1", new Op(0, "no.such.logger", "INFO"));
    alter("append to a level", true, LOGGERS, "1", new Op(2, "root", "INFO"));
    alter("delete the root level", true, LOGGERS, "1", new Op(1, "root", null));
    alter("another broker", true, LOGGERS, "7", new Op(0, "root", "INFO"));
    alter("empty broker ID", true, LOGGERS, "", new Op(0, "root", "INFO"));
    alter("non-numeric broker ID", true, LOGGERS, "x", new Op(0, "root", "INFO"));
  }

  private void metricsAndGroups() {
    alter("interval", false, METRICS, "sub", new Op(0, "interval.ms", "1000"));
    alter("interval too short", false, METRICS, "sub", new Op(0, "interval.ms", "10"));
    alter("non-numeric interval", false, METRICS, "sub", new Op(0, "interval.ms", "x"));
    alter("metrics", false, METRICS, "sub", new Op(0, "metrics", "a.,b."));
    alter("append metrics", false, METRICS, "sub", new Op(2, "metrics", "c."));
    alter(
        "match", false, METRICS, "sub", new Op(0, "match", "client_id=a.*,client_source_port=9.*"));
    alter("match on an unknown selector", false, METRICS, "sub", new Op(0, "match", "colour=a"));
    alter("match without a pattern", false, METRICS, "sub", new Op(0, "match", "client_id"));
    alter(
        "match with an invalid pattern", false, METRICS, "sub", new Op(0, "match", "client_id=["));
    alter("unknown", false, METRICS, "sub", new Op(0, "colour", "red"));
    alter("empty name", false, METRICS, "", new Op(0, "interval.ms", "1000"));
    alter("session", false, GROUPS, "g", new Op(0, "consumer.session.timeout.ms", "50000"));
    alter("session too short", false, GROUPS, "g", new Op(0, "consumer.session.timeout.ms", "1"));
    alter(
        "session too long", false, GROUPS, "g", new Op(0, "consumer.session.timeout.ms", "100000"));
    alter(
        "session below heartbeat",
        false,
        GROUPS,
        "g",
        new Op(0, "consumer.session.timeout.ms", "45000"),
        new Op(0, "consumer.heartbeat.interval.ms", "50000"));
    alter(
        "non-numeric session timeout",
        false,
        GROUPS,
        "g",
        new Op(0, "consumer.session.timeout.ms", "x"));
    alter("heartbeat", false, GROUPS, "g", new Op(0, "consumer.heartbeat.interval.ms", "6000"));
    alter("unknown", false, GROUPS, "g", new Op(0, "colour", "red"));
    alter("append to a number", false, GROUPS, "g", new Op(2, "consumer.session.timeout.ms", "1"));
    alter("empty name", false, GROUPS, "", new Op(0, "consumer.session.timeout.ms", "50000"));
  }

  // ---- AlterConfigs

  private void replacing() {
    for (int v = 0; v <= 2; v++) {
      for (boolean only : new boolean[] {true, false}) {
        String tail = only ? " (validate only)" : "";
        replace("set" + tail, v, only, TOPICS, TOPIC, new Op(0, "retention.ms", "3600000"));
        replace(
            "set an invalid value" + tail, v, only, TOPICS, TOPIC, new Op(0, "retention.ms", "x"));
        replace("set to null" + tail, v, only, TOPICS, TOPIC, new Op(0, "retention.ms", null));
        replace("unknown key" + tail, v, only, TOPICS, TOPIC, new Op(0, "no.such", "1"));
        replace("no changes" + tail, v, only, TOPICS, TOPIC);
        replace(
            "duplicate key" + tail,
            v,
            only,
            TOPICS,
            TOPIC,
            new Op(0, "retention.ms", "1"),
            new Op(0, "retention.ms", "2"));
        replace("unknown topic" + tail, v, only, TOPICS, "nosuch", new Op(0, "retention.ms", "1"));
        replace(
            "for one broker" + tail,
            v,
            only,
            BROKERS,
            "1",
            new Op(0, "log.retention.ms", "7200000"));
        replace("no settings for one broker" + tail, v, only, BROKERS, "1");
        replace(
            "unknown broker" + tail, v, only, BROKERS, "77", new Op(0, "log.retention.ms", "1"));
        replace("for a logger" + tail, v, only, LOGGERS, "1", new Op(0, "root", "INFO"));
        replace("unknown resource type" + tail, v, only, 99, "x", new Op(0, "root", "INFO"));
        replace(
            "for client metrics" + tail, v, only, METRICS, "old", new Op(0, "interval.ms", "1000"));
        replace(
            "for a group" + tail,
            v,
            only,
            GROUPS,
            "old",
            new Op(0, "consumer.session.timeout.ms", "50000"));
      }
    }
  }

  private void replace(String what, int version, boolean only, int type, String name, Op... ops) {
    var configs = new AlterConfigsRequestData.AlterableConfigCollection();
    for (Op op : ops) {
      configs.mustAdd(
          new AlterConfigsRequestData.AlterableConfig().setName(op.key()).setValue(op.value()));
    }
    var resources = new AlterConfigsRequestData.AlterConfigsResourceCollection();
    resources.add(
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType((byte) type)
            .setResourceName(name)
            .setConfigs(configs));
    exchange.sendAndRecord(
        what,
        ApiKeys.ALTER_CONFIGS,
        version,
        new AlterConfigsRequestData().setValidateOnly(only).setResources(resources));
  }

  // ---- DescribeConfigs

  private void described() {
    IncrementalAlterConfigsResponseData set =
        exchange.send(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            1,
            change(false, TOPICS, TOPIC, new Op(0, "retention.ms", "3600000")));
    if (set.responses().getFirst().errorCode() != 0) {
      throw new AssertionError("failed to alter the topic configuration: " + set);
    }
    exchange.send(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        1,
        change(false, BROKERS, "", new Op(0, "log.cleaner.delete.retention.ms", "5000")));
    exchange.send(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        1,
        change(false, BROKERS, "1", new Op(0, "log.cleaner.min.compaction.lag.ms", "7")));
    Exchange.until("the broker settings to take effect", this::areBrokerSettingsEffective);
    for (int v = 1; v <= 4; v++) {
      describe("every key", v, TOPICS, TOPIC);
      describe("one key", v, TOPICS, TOPIC, "retention.ms");
      describe("unknown key", v, TOPICS, TOPIC, "no.such");
      describe("unknown topic", v, TOPICS, "nosuch");
      describe("invalid topic name", v, TOPICS, "a b");
      describe("empty topic name", v, TOPICS, "");
      describe("all brokers", v, BROKERS, "");
      describe(
          "selected broker keys",
          v,
          BROKERS,
          "1",
          "log.cleaner.min.compaction.lag.ms",
          "log.cleaner.delete.retention.ms",
          "log.retention.ms",
          "log.segment.bytes");
      describe("unknown broker", v, BROKERS, "77");
      describe("non-numeric broker ID", v, BROKERS, "x");
      describe("loggers of another broker", v, LOGGERS, "77");
      describe("loggers with an empty broker ID", v, LOGGERS, "");
      describe("loggers with a non-numeric broker ID", v, LOGGERS, "x");
      describe("client metrics", v, METRICS, "sub");
      describe("client metrics with an empty name", v, METRICS, "");
      describe("unknown client metrics", v, METRICS, "nosuch");
      describe(
          "a group",
          v,
          GROUPS,
          "g",
          "consumer.session.timeout.ms",
          "consumer.heartbeat.interval.ms");
      describe("empty group ID", v, GROUPS, "");
      describe(
          "unknown group",
          v,
          GROUPS,
          "nosuch",
          "consumer.session.timeout.ms",
          "consumer.heartbeat.interval.ms");
      describe("unknown resource type", v, 99, "x");
    }
  }

  /** Checks that the changes are effective. Kafka brokers apply them shortly after responding. */
  private boolean areBrokerSettingsEffective() {
    DescribeConfigsResponseData response =
        exchange.send(
            ApiKeys.DESCRIBE_CONFIGS,
            1,
            new DescribeConfigsRequestData()
                .setResources(
                    List.of(
                        new DescribeConfigsResource()
                            .setResourceType((byte) TOPICS)
                            .setResourceName(TOPIC)
                            .setConfigurationKeys(
                                List.of("min.compaction.lag.ms", "delete.retention.ms")))));
    return response.results().getFirst().configs().stream()
        .allMatch(config -> List.of("7", "5000").contains(config.value()));
  }

  private void describe(String what, int version, int type, String name, String... keys) {
    var request =
        new DescribeConfigsRequestData()
            .setIncludeSynonyms(true)
            .setResources(
                List.of(
                    new DescribeConfigsResource()
                        .setResourceType((byte) type)
                        .setResourceName(name)
                        .setConfigurationKeys(keys.length == 0 ? null : List.of(keys))));
    DescribeConfigsResponseData response =
        exchange.send(ApiKeys.DESCRIBE_CONFIGS, version, request);
    String of = what + " (" + type + ")";
    for (DescribeConfigsResponseData.DescribeConfigsResult result : response.results()) {
      List<DescribeConfigsResponseData.DescribeConfigsResourceResult> all = result.configs();
      for (DescribeConfigsResponseData.DescribeConfigsResourceResult each : all) {
        if (NOT_RECORDED.contains(each.name())) {
          continue;
        }
        result.setConfigs(List.of(each));
        exchange.recordResponse(
            of + ": " + each.name(), ApiKeys.DESCRIBE_CONFIGS, version, response);
      }
      result.setConfigs(List.of());
    }
    exchange.recordResponse(of, ApiKeys.DESCRIBE_CONFIGS, version, response);
  }

  private void listed() {
    list("all", 0, new ListConfigResourcesRequestData());
    for (int type : new int[] {BROKERS, LOGGERS, METRICS, GROUPS, 0, 99}) {
      list(
          "resource type " + type,
          1,
          new ListConfigResourcesRequestData().setResourceTypes(List.of((byte) type)));
    }
  }

  private void list(String what, int version, ListConfigResourcesRequestData request) {
    exchange.sendAndRecord(what, ApiKeys.LIST_CONFIG_RESOURCES, version, request);
  }
}
