package io.dure.broker;

import io.dure.broker.quota.QuotaWindow;
import io.dure.broker.request.BrokerConfig;
import io.dure.broker.request.BrokerSettings;
import io.dure.config.BackupKeys;
import io.dure.config.BalanceKeys;
import io.dure.config.CoordinatorKeys;
import io.dure.config.GroupKeys;
import io.dure.config.NetworkKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ShareKeys;
import io.dure.config.StorageKeys;
import io.dure.config.StreamsKeys;
import io.dure.controller.api.ControllerSettings;
import io.dure.group.GroupSettings;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.consumer.MigrationPolicy;
import io.dure.security.Authorizer;
import io.dure.share.core.ShareDefaults;
import io.dure.txn.TxnSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The settings with which a broker has started, and from which its components get theirs.
 *
 * @param given whether a setting is configured, rather than left at its default
 * @param texts the value of a setting as DescribeConfigs reports it
 * @param topicDefaults the configured defaults of topic settings, by the key of the broker setting
 * @param authorizer empty if all operations are allowed for all users
 */
public record StartupSettings(
    Setting.Values values,
    Predicate<Setting<?>> given,
    Function<Setting<?>, String> texts,
    Map<String, String> topicDefaults,
    Optional<Authorizer> authorizer) {

  /** Returns the controller's settings. Those that cannot be configured come from {@code fixed}. */
  public ControllerSettings controller(ControllerSettings fixed) {
    return fixed
        .withTopicDefaults(
            values.get(StorageKeys.NUM_PARTITIONS),
            values.get(StorageKeys.DEFAULT_REPLICATION_FACTOR))
        .withBalance(
            fixed
                .balance()
                .withStaticSettings(
                    values.get(BalanceKeys.BALANCE),
                    values.get(BalanceKeys.BALANCE_GRACE_MS),
                    values.get(BalanceKeys.BALANCE_MOVES)))
        .withGroups(GroupKeys.Brokers.of(values))
        .withAuthorizer(authorizer);
  }

  QuotaWindow quotaWindow() {
    return new QuotaWindow(
        values.get(NetworkKeys.QUOTA_SAMPLES), values.get(NetworkKeys.QUOTA_SAMPLE_SECONDS));
  }

  public BrokerSettings broker() {
    return new BrokerSettings(
        values.get(StorageKeys.AUTO_CREATE_TOPICS),
        given.test(StorageKeys.NUM_PARTITIONS)
            ? OptionalInt.of(values.get(StorageKeys.NUM_PARTITIONS))
            : OptionalInt.empty(),
        values.get(StorageKeys.DELETE_TOPICS),
        topicDefaults,
        // A response must stay below 2 GiB, including the overhead around the records.
        Math.min(values.get(NetworkKeys.FETCH_MAX_BYTES), 1 << 30),
        given.test(NetworkKeys.FETCH_FROM_FOLLOWER) && values.get(NetworkKeys.FETCH_FROM_FOLLOWER),
        values.get(NetworkKeys.FETCH_SESSIONS),
        values.get(CoordinatorKeys.OFFSETS_PARTITIONS),
        values.get(CoordinatorKeys.TRANSACTION_PARTITIONS),
        new BrokerSettings.Backup(BackupKeys.urlIn(values), values.get(BackupKeys.RETENTION_MS)));
  }

  TxnSettings transactions() {
    return TxnSettings.DEFAULTS.with(
        values.get(CoordinatorKeys.TRANSACTION_MAX_TIMEOUT_MS),
        values.get(CoordinatorKeys.TRANSACTION_TIMEOUT_SLACK_MS),
        values.get(CoordinatorKeys.TRANSACTIONAL_ID_EXPIRATION_MS),
        values.get(CoordinatorKeys.TRANSACTIONAL_ID_CHECK_MS));
  }

  GroupSettings groups() {
    GroupSettings defaults = GroupSettings.DEFAULTS;
    return new GroupSettings(
        values.get(CoordinatorKeys.GROUP_MIN_SESSION_MS),
        values.get(CoordinatorKeys.GROUP_MAX_SESSION_MS),
        values.get(CoordinatorKeys.GROUP_INITIAL_DELAY_MS),
        defaults.newMemberJoinMs(),
        values.get(CoordinatorKeys.GROUP_MAX_SIZE),
        defaults.maxGroups(),
        defaults.maxSubscriptionBytes(),
        defaults.maxGroupRecordBytes(),
        values.get(CoordinatorKeys.OFFSET_METADATA_MAX),
        values.get(CoordinatorKeys.OFFSETS_RETENTION_MINUTES) * 60_000L,
        values.get(CoordinatorKeys.OFFSETS_RETENTION_CHECK_MS),
        new ConsumerSettings(
            values.get(CoordinatorKeys.CONSUMER_SESSION_MS),
            values.get(CoordinatorKeys.CONSUMER_HEARTBEAT_MS),
            defaults.consumer().settlingHeartbeatMs(),
            values.get(CoordinatorKeys.CONSUMER_MAX_SIZE),
            values.get(CoordinatorKeys.CONSUMER_ASSIGNORS),
            defaults.consumer().maxRegexChars(),
            values.get(CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS),
            MigrationPolicy.valueOf(
                values.get(CoordinatorKeys.CONSUMER_MIGRATION).toUpperCase(Locale.ROOT)),
            new ConsumerSettings.Bounds(
                values.get(CoordinatorKeys.CONSUMER_MIN_SESSION_MS),
                values.get(CoordinatorKeys.CONSUMER_MAX_SESSION_MS),
                values.get(CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_MS),
                values.get(CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_MS))),
        shareDefaults(),
        StreamsKeys.BROKER_KEYS.valuesOf(values));
  }

  private ShareDefaults shareDefaults() {
    var startup = new HashMap<>(topicDefaults);
    startup.putAll(ShareKeys.KEYS.valuesOf(values));
    if (!given.test(ShareKeys.DELIVERY_LIMIT.standard())) {
      startup.remove(ShareKeys.DELIVERY_LIMIT.standard().key());
    }
    startup.put(
        StorageKeys.RETENTION_CHECK_MS.key(),
        values.get(StorageKeys.RETENTION_CHECK_MS).toString());
    return new ShareDefaults(startup);
  }

  /** Returns the settings in the form that DescribeConfigs reports. */
  List<BrokerConfig> described() {
    var configs = new ArrayList<BrokerConfig>();
    for (Setting<?> setting : Settings.STARTUP) {
      if (setting.is(Setting.Trait.INTERNAL) && !given.test(setting)) {
        continue;
      }
      configs.add(
          new BrokerConfig(
              setting.key(),
              texts.apply(setting),
              !given.test(setting),
              setting.type().code().id(),
              setting.text()));
    }
    return configs;
  }
}
