package io.dure.exchanges;

import static io.dure.exchanges.SettingRequests.BROKER;
import static io.dure.exchanges.SettingRequests.GROUP;
import static io.dure.exchanges.SettingRequests.TOPIC;
import static io.dure.exchanges.SettingRequests.change;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The group, topic and broker settings of share groups and dead letters. */
final class ShareConfigExchanges {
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

  private ShareConfigExchanges() {}

  static void run(Exchange exchange) {
    exchange.topic(DEAD_LETTERS, 1, ACCEPTS_DEAD_LETTERS + "=true");
    exchange.topic("dlq.disabled", 1);
    var all = new SettingRequests(exchange, "tuned-queue");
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
}
