package io.dure.group.streams;

import io.dure.config.Setting;
import io.dure.config.StreamsKeys;
import io.dure.group.member.MembershipSettings;
import java.util.List;
import java.util.Map;

/**
 * The effective settings of a streams group; see {@link StreamsKeys}.
 *
 * @param own the group's overrides
 * @param startup the broker's startup settings. A missing setting has its default
 */
public record StreamsSettings(Map<String, String> own, Map<String, String> startup)
    implements MembershipSettings {
  private static final int SETTLING_HEARTBEAT_MS = 300;

  @Override
  public int sessionMs() {
    return StreamsKeys.SESSION_TIMEOUT_MS.get(own, startup);
  }

  @Override
  public int heartbeatMs() {
    return StreamsKeys.HEARTBEAT_INTERVAL_MS.get(own, startup);
  }

  @Override
  public int settlingHeartbeatMs() {
    int minMs = StreamsKeys.HEARTBEAT_INTERVAL_MS.brokers().min().get(startup);
    return Math.min(Math.max(SETTLING_HEARTBEAT_MS, minMs), heartbeatMs());
  }

  @Override
  public int maxMembers() {
    return StreamsKeys.MAX_SIZE.get(startup);
  }

  @Override
  public int assignmentIntervalMs() {
    return StreamsKeys.ASSIGNMENT_INTERVAL_MS.get(own, startup);
  }

  int initialDelayMs() {
    return of(StreamsKeys.INITIAL_DELAY_MS);
  }

  int standbys() {
    return Math.min(of(StreamsKeys.STANDBYS), StreamsKeys.MAX_STANDBYS.get(startup));
  }

  /** Returns the names of the client tags in which the copies of a task should differ. */
  List<String> tags() {
    return of(StreamsKeys.TAGS);
  }

  public long acceptableRecoveryLag() {
    return of(StreamsKeys.RECOVERY_LAG);
  }

  public int taskOffsetIntervalMs() {
    return of(StreamsKeys.TASK_OFFSET_INTERVAL_MS);
  }

  private <T> T of(Setting<T> setting) {
    return setting.in(own).orElseGet(() -> setting.synonym().orElseThrow().get(startup));
  }
}
