package io.dure.mirror.coordinator;

import io.dure.config.CoordinatorKeys;
import io.dure.config.NetworkKeys;
import io.dure.config.Setting;
import io.dure.config.ShareKeys;
import io.dure.config.StreamsKeys;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the broker settings that limit clients. A mirror does not copy them, and changing them
 * takes a restart of all brokers. Stateless.
 *
 * <p>The limits are read from the source broker with the lowest ID. A difference is only a note if
 * it concerns the expiry of idle clients, or if this cluster does not support the value.
 */
final class BrokerLimits {
  /** The effect of a value in this cluster that differs in one direction. */
  private enum Limit {
    /** A lower value rejects clients that the source accepts. */
    MAXIMUM,
    /** A higher value does. */
    MINIMUM,
    /** A lower value discards the state of idle clients earlier. */
    RETENTION
  }

  private static final List<Map.Entry<Setting<Integer>, Limit>> LIMITS =
      List.of(
          Map.entry(CoordinatorKeys.TRANSACTION_MAX_TIMEOUT_MS, Limit.MAXIMUM),
          Map.entry(CoordinatorKeys.GROUP_MIN_SESSION_MS, Limit.MINIMUM),
          Map.entry(CoordinatorKeys.GROUP_MAX_SESSION_MS, Limit.MAXIMUM),
          Map.entry(CoordinatorKeys.GROUP_MAX_SIZE, Limit.MAXIMUM),
          Map.entry(CoordinatorKeys.CONSUMER_MAX_SIZE, Limit.MAXIMUM),
          Map.entry(ShareKeys.MAX_SIZE, Limit.MAXIMUM),
          Map.entry(ShareKeys.MAX_SESSIONS, Limit.MAXIMUM),
          Map.entry(StreamsKeys.MAX_SIZE, Limit.MAXIMUM),
          Map.entry(CoordinatorKeys.OFFSET_METADATA_MAX, Limit.MAXIMUM),
          Map.entry(NetworkKeys.REQUEST_MAX_BYTES, Limit.MAXIMUM),
          Map.entry(CoordinatorKeys.OFFSETS_RETENTION_MINUTES, Limit.RETENTION),
          Map.entry(CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS, Limit.RETENTION),
          Map.entry(CoordinatorKeys.TRANSACTIONAL_ID_EXPIRATION_MS, Limit.RETENTION));

  private BrokerLimits() {}

  /** Returns a finding for each limit that is more generous on the source. */
  static List<MirrorFinding> compare(Map<String, String> source, Map<String, String> here) {
    List<MirrorFinding> found = new ArrayList<>();
    for (Map.Entry<Setting<Integer>, Limit> entry : LIMITS) {
      Setting<Integer> setting = entry.getKey();
      Limit limit = entry.getValue();
      long own = number(here, setting).orElse(setting.parsedDefault().longValue());
      number(source, setting)
          .filter(it -> limit == Limit.MINIMUM ? it < own : it > own)
          .ifPresent(it -> found.add(finding(setting, limit, it, own)));
    }
    return found;
  }

  private static MirrorFinding finding(Setting<?> setting, Limit limit, long source, long own) {
    boolean isSupported = setting.rejection(Long.toString(source)).isEmpty();
    String message =
        "The source's brokers have %s=%d, but this cluster's have %d, so %s. %s"
            .formatted(
                setting.key(),
                source,
                own,
                limit == Limit.RETENTION
                    ? "the state of idle clients expires earlier here"
                    : "clients that work on the source may be rejected here",
                isSupported
                    ? "If applications need that value, restart all brokers of this cluster with it."
                    : "This cluster does not support that value, so make sure that no application needs it.");
    return Code.SETTINGS_NOT_COPIED
        .of(setting.key(), message)
        .withAmount(source)
        .advisory(limit == Limit.RETENTION || !isSupported);
  }

  /** The migration works without the permission that this needs, so it is only a note. */
  static MirrorFinding unreadable(String reason) {
    String text =
        "The limits of the source's brokers, such as transaction.max.timeout.ms, cannot be compared with this cluster's";
    return Code.SETTINGS_NOT_COPIED.of("", Messages.because(text, reason)).advisory(true);
  }

  /** Returns a value unless it is missing or no integer. */
  static Optional<Long> number(Map<String, String> settings, Setting<?> setting) {
    try {
      return Optional.ofNullable(settings.get(setting.key())).map(it -> Long.parseLong(it.strip()));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }
}
