package io.dure.mirror.copy;

import io.dure.base.Endpoint;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.CompletionCounter;
import io.dure.config.Setting;
import io.dure.config.TopicKeys;
import io.dure.log.settings.CompactionSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.TopicImage;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.CopiedLogs.Compactable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * One comparison of the settings of this broker's replicas with those of the source. A replica may
 * then compact the records that it had before the settings were read. The copied settings alone
 * would not do: they are older than the latest records.
 *
 * <p>The offset up to which a replica may compact is not stored, so it is 0 after a restart.
 */
final class CompactionCheck {
  private record Replica(PartitionId id, MirroredTopic topic, Compactable records) {}

  private final MirrorServices services;
  private final CopiedLogs logs;
  private final UUID mirror;
  private final List<Replica> replicas = new ArrayList<>();

  CompactionCheck(MirrorServices services, UUID mirror) {
    this.services = services;
    this.logs = services.partitions().copiedLogs();
    this.mirror = mirror;
  }

  private Optional<MirrorImage> current() {
    return services.cluster().image().mirrors().mirror(mirror).filter(it -> !it.paused());
  }

  void run() {
    ClusterImage image = services.cluster().image();
    var parts = new CompletionCounter(this::readLeaders);
    for (MirroredTopic topic : current().map(image.mirrors()::topicsOf).orElse(List.of())) {
      for (var partition : image.topic(topic.id()).map(TopicImage::partitions).orElse(List.of())) {
        if (topic.phase().isCopying() && partition.members().contains(services.cluster().self())) {
          parts.open();
          logs.compactable(
              partition.id(),
              services.home(),
              found -> {
                found.ifPresent(it -> replicas.add(new Replica(partition.id(), topic, it)));
                parts.close();
              });
        }
      }
    }
    parts.close();
  }

  private void readLeaders() {
    Set<String> names = new TreeSet<>();
    replicas.forEach(it -> names.add(it.topic().name()));
    current()
        .filter(_ -> !names.isEmpty())
        .map(services.sources()::of)
        .ifPresent(source ->
            source.metadata(
                Optional.of(names),
                result -> result.handle(it -> readSettings(source, it), _ -> {})));
  }

  /** Queries the leaders, because another broker may not know of a change yet. */
  private void readSettings(Source source, SourceMetadata metadata) {
    Map<Endpoint, List<Replica>> byLeader = new LinkedHashMap<>();
    for (Replica replica : replicas) {
      metadata
          .leader(new SourcePartition(replica.topic().name(), replica.id().index()))
          .ifPresent(
              it -> byLeader.computeIfAbsent(it.endpoint(), _ -> new ArrayList<>()).add(replica));
    }
    byLeader.forEach((leader, led) -> {
      Map<String, TopicId> ids = new TreeMap<>();
      led.forEach(it -> ids.put(it.topic().name(), it.topic().sourceId()));
      source.settingsOf(
          Optional.of(leader),
          ids,
          results -> {
            for (Replica replica : led) {
              if (results.get(replica.topic().name())
                      instanceof SourceResult.Ok<Map<String, Source.SettingValue>>(var values)
                  && removesTheSame(values, replica.records().settings())) {
                logs.allowCompaction(replica.id(), replica.records());
              }
            }
          });
    });
  }

  /** Ignores the settings that only determine when compaction is due. */
  private static boolean removesTheSame(
      Map<String, Source.SettingValue> source, CompactionSettings local) {
    Function<Setting<?>, String> value =
        it -> Optional.ofNullable(source.get(it.key())).map(Source.SettingValue::value).orElse("");
    return value.apply(TopicKeys.CLEANUP_POLICY).contains("compact")
        && value.apply(TopicKeys.MIN_COMPACTION_LAG_MS).equals(Long.toString(local.minLagMs()))
        && value.apply(TopicKeys.DELETE_RETENTION_MS).equals(Long.toString(local.tombstoneMs()));
  }
}
