package io.dure.mirror.check;

import io.dure.base.TopicId;
import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.metadata.TopicSettings;
import io.dure.mirror.core.CopiedSettings;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceErrors;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks the settings of the source's topics. */
final class SettingsCheck {
  /** An interruption of this length is plausible during a migration. */
  private static final long SHORT_DELETE_RETENTION_MS = 3_600_000;

  /** The room in a fetch response for the fields beside a batch. */
  private static final int RESPONSE_OVERHEAD_BYTES = 64 << 10;

  /** The result for one set of settings, which many topics share. */
  private record Verdict(CopiedSettings copied, List<String> rejections) {}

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
    return read.accept(results -> {
      var verdicts = new HashMap<Map<String, Source.SettingValue>, Verdict>();
      results.forEach((topic, result) ->
          result.handle(
              settings ->
                  check(topic, settings, verdicts.computeIfAbsent(settings, SettingsCheck::judge)),
              reason ->
                  findings.block(
                      "The settings of topics cannot be read: " + reason + ".",
                      "The mirror creates a topic only with its settings. Correct the cause, or omit the topics with --exclude.",
                      topic)));
    });
  }

  private static Verdict judge(Map<String, Source.SettingValue> settings) {
    CopiedSettings copied = Source.SettingValue.copied(settings);
    var values = new TreeMap<String, Optional<String>>();
    copied.values().forEach((key, value) -> values.put(key, Optional.of(value)));
    var rejections = new ArrayList<String>();
    if (TopicSettings.rejection(values).isPresent()) {
      // Each value alone, and then the combination of the valid ones.
      copied
          .values()
          .forEach((key, value) ->
              Settings.find(Scope.TOPIC, key)
                  .flatMap(setting -> setting.rejection(value))
                  .ifPresent(reason -> {
                    rejections.add(reason);
                    values.remove(key);
                  }));
      TopicSettings.rejection(values).ifPresent(rejections::add);
    }
    return new Verdict(copied, rejections);
  }

  private void check(String topic, Map<String, Source.SettingValue> settings, Verdict verdict) {
    if (!verdict.copied().isComplete()) {
      findings.block(
          "The source does not report retention.ms and cleanup.policy for topics.",
          "The mirror does not create these topics. Omit them with --exclude.",
          topic);
    }
    for (String rejection : verdict.rejections()) {
      findings.block(
          "This cluster rejects a setting: " + rejection + (rejection.endsWith(".") ? "" : "."),
          "Change the setting on the source, or omit the topics with --exclude.",
          topic);
    }
    for (String key : verdict.copied().omitted()) {
      findings.note(
          "The setting %s is not copied.".formatted(SourceErrors.quote(key)),
          Settings.find(Scope.TOPIC, key)
              .map(it -> it.warning().orElse("If the topics need it, set it on the copies") + ".")
              .orElse("This cluster does not have this setting."),
          topic);
    }
    checkValues(topic, verdict.copied().values());
    Source.SettingValue tiered = settings.get("remote.storage.enable");
    if (tiered != null && Boolean.parseBoolean(tiered.value())) {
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
