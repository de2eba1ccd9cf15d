package io.dure.backup.store;

import io.dure.config.Setting;
import java.util.Map;

/** The backup's settings for tests. */
public final class TestSettings {
  public static final BackupSettings DISABLED = of(Map.of());

  private TestSettings() {}

  /** Returns the settings with these values, by key, and otherwise the defaults. */
  public static BackupSettings of(Map<String, String> given) {
    return new BackupSettings(
        new Setting.Values() {
          @Override
          public <V> V get(Setting<V> setting) {
            return setting.get(given);
          }
        });
  }
}
