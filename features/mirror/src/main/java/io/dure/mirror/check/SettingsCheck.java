package io.dure.mirror.check;

import io.dure.base.TopicId;
import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.mirror.core.CopiedSettings;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceErrors;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Notes the settings of the source's topics that are not copied, or that endanger a copy. */
final class SettingsCheck {
  /** An interruption of this length is plausible during a migration. */
  private static final long SHORT_DELETE_RETENTION_MS = 3_600_000;

  /** The room in a fetch response for the fields beside a batch. */
  private static final int RESPONSE_OVERHEAD_BYTES = 64 << 10;

  private final Inspection inspection;
  private final Findings findings;
  private final Set<String> compacted = new HashSet<>();

  SettingsCheck(Inspection inspection) {
    this.inspection = inspection;
    this.findings = inspection.findings();
  }

  boolean isCompacted(String topic) {
    return compacted.contains(topic);
  }

  Async<Unit> run() {
    Map<String, TopicId> ids = new TreeMap<>();
    inspection.topics().forEach(it -> ids.put(it.name(), it.id()));
    Async<Map<String, SourceResult<Map<String, Source.SettingValue>>>> read =
        (done, _) -> inspection.source().settingsOf(Optional.empty(), ids, done);
    // The preview reports the settings that cannot be read.
    return read.accept(results ->
        results.forEach((topic, result) ->
            result.map(Source.SettingValue::copied).handle(it -> check(topic, it), _ -> {})));
  }

  private void check(String topic, CopiedSettings copied) {
    for (String key : copied.omitted()) {
      findings.note(
          "The setting %s is not copied.".formatted(SourceErrors.quote(key)),
          Settings.find(Scope.TOPIC, key)
              .map(it -> it.warning().orElse("If the topics need it, set it on the copies") + ".")
              .orElse("This cluster does not have this setting."),
          topic);
    }
    checkValues(topic, copied.values());
    if (copied.initial().containsKey(TopicKeys.REMOTE_STORAGE_ENABLE.key())) {
      findings.note(
          "Topics use tiered storage. Their remote records are copied, but are not included in their sizes.",
          "Their copies are tiered too if this cluster has a backup. Otherwise, its disks must hold all of their records.",
          topic);
    }
  }

  private void checkValues(String topic, Map<String, String> values) {
    if (values.getOrDefault(TopicKeys.CLEANUP_POLICY.key(), "").contains("compact")) {
      compacted.add(topic);
      if (TopicKeys.DELETE_RETENTION_MS.get(values) < SHORT_DELETE_RETENTION_MS) {
        findings.note(
            "Compacted topics have a delete.retention.ms of less than one hour. A copy that lags for longer than this setting can stop, and must then be copied again.",
            "Increase delete.retention.ms on the source during the migration.",
            topic);
      }
    }
    int maxBatchBytes = inspection.source().link().maxResponseBytes() - RESPONSE_OVERHEAD_BYTES;
    if (TopicKeys.MAX_MESSAGE_BYTES.get(values) > maxBatchBytes) {
      findings.note(
          "The max.message.bytes of topics allows batches above the %d bytes that this broker can receive. Such a batch cannot be copied."
              .formatted(maxBatchBytes),
          "Make sure that the topics contain no such batch, or increase the heap of the brokers, on which this limit depends.",
          topic);
    }
  }
}
