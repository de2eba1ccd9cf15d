package io.dure.runtime.settings;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Creates the default settings of a founder. Tests change them with {@link io.dure.base.Modified}.
 */
public final class TestNodeSettings {
  private TestNodeSettings() {}

  public static NodeSettings of(NodeId self, UUID process, Endpoint endpoint, List<NodeId> voters) {
    return new NodeSettings(
        self,
        process,
        endpoint,
        Optional.empty(),
        voters,
        Map.of(),
        Setting::parsedDefault,
        NodeSettings.IDLE_MS,
        NodeSettings.RECOVERY_BACKLOG_BYTES,
        NodeSettings.LOAD_ROUND_MS,
        NodeSettings.OPEN_BATCH_SIZE,
        true,
        JournalSettings.DEFAULT,
        DirectSettings.of(32L << 20),
        false);
  }
}
