package io.dure.exchanges;

import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiKeys;

/** The group, topic and broker settings of share groups and dead letters. */
final class ShareConfigExchanges {
  private static final byte TOPIC = 2;
  private static final byte BROKER = 4;
  private static final byte GROUP = 32;

  private static final String DEAD_LETTERS = "dlq.tuned";
  private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
  private static final String ACCEPTS_DEAD_LETTERS = "errors.deadletterqueue.group.enable";

  private static final List<String> BROKER_KEYS =
      List.of(
          "group.share.delivery.count.limit",
          "group.share.record.lock.duration.ms",
          "group.share.min.record.lock.duration.ms",
          "group.share.max.record.lock.duration.ms",
          "group.share.partition.max.record.locks",
          "group.share.session.timeout.ms",
          "group.share.heartbeat.interval.ms",
          "group.share.max.size",
          "group.share.max.share.sessions",
          "errors.deadletterqueue.topic.name.prefix",
          "errors.deadletterqueue.auto.create.topics.enable");

  private final Exchange exchange;

  private ShareConfigExchanges(Exchange exchange) {
    this.exchange = exchange;
  }

  static void run(Exchange exchange) {
    exchange.topic(DEAD_LETTERS, 1, ACCEPTS_DEAD_LETTERS + "=true");
    exchange.topic("dlq.disabled", 1);
    var all = new ShareConfigExchanges(exchange);
    all.group("share.record.lock.duration.ms", "15000", "60000", "14999", "60001", "x");
    all.group("share.delivery.count.limit", "2", "10", "1", "11");
    all.group("share.partition.max.record.locks", "100", "4000", "99", "4001");
    all.group("share.session.timeout.ms", "45000", "60000", "44999", "60001");
    all.group("share.heartbeat.interval.ms", "5000", "15000", "4999", "15001");
    all.group("share.assignment.interval.ms", "0", "15000", "-2", "15001");
    all.group(
        "share.auto.offset.reset",
        "earliest",
        "latest",
        "by_duration:PT1H",
        "by_duration:-PT1H",
        "by_duration",
        "none");
    all.group("share.isolation.level", "read_committed", "read_uncommitted", "serializable");
    all.group("share.renew.acknowledge.enable", "false", "maybe");
    all.group("errors.deadletterqueue.copy.record.enable", "true", "maybe");
    all.group(
        DEAD_LETTER_TOPIC, DEAD_LETTERS, "", "__dlq", "no-prefix", "dlq.disabled", "dlq.nosuch");
    all.describe(TOPIC, DEAD_LETTERS, ACCEPTS_DEAD_LETTERS);
    all.validate(TOPIC, "dlq.disabled", ACCEPTS_DEAD_LETTERS, "true");
    all.validate(TOPIC, "dlq.disabled", ACCEPTS_DEAD_LETTERS, "maybe");
    BROKER_KEYS.forEach(key -> all.describe(BROKER, "1", key));
    all.validate(BROKER, "", "group.share.delivery.count.limit", "3");
  }

  /** Changes a group setting and waits until the broker has applied it. */
  static void setForGroup(Exchange exchange, String group, String key, String value) {
    exchange.send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, change(GROUP, group, key, value));
    new Settling(exchange).after(ApiKeys.INCREMENTAL_ALTER_CONFIGS);
  }

  /** Records the default of a group setting and whether each of the values is valid. */
  private void group(String key, String... values) {
    describe(GROUP, "tuned-queue", key);
    for (String value : values) {
      validate(GROUP, "tuned-queue", key, value);
    }
  }

  private void validate(byte type, String name, String key, String value) {
    exchange.sendAndRecord(
        "%s=%s (%d)".formatted(key, value, type),
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        1,
        change(type, name, key, value).setValidateOnly(true));
  }

  private void describe(byte type, String name, String key) {
    var resource =
        new DescribeConfigsResource()
            .setResourceType(type)
            .setResourceName(name)
            .setConfigurationKeys(List.of(key));
    exchange.sendAndRecord(
        "%s (%d)".formatted(key, type),
        ApiKeys.DESCRIBE_CONFIGS,
        4,
        new DescribeConfigsRequestData().setResources(List.of(resource)));
  }

  private static IncrementalAlterConfigsRequestData change(
      byte type, String name, String key, String value) {
    var resource = new AlterConfigsResource().setResourceType(type).setResourceName(name);
    resource.configs().add(new AlterableConfig().setName(key).setValue(value));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }
}
