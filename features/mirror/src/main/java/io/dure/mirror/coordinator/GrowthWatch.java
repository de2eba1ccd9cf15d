package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopySeal;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.SyncStatus;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the source with the seals of the topics that have become writable. A finding remains
 * while its partition cannot be read, and after the source has deleted the topic.
 */
final class GrowthWatch {
  private static final Logger LOG = LoggerFactory.getLogger(GrowthWatch.class);

  /** The partitions whose end on the source differs from their seal. */
  private final Map<SourcePartition, SyncStatus.Growth> differences =
      new TreeMap<>(
          Comparator.comparing(SourcePartition::topic).thenComparingInt(SourcePartition::index));

  private List<MirrorFinding> problems = List.of();

  /** The last round that read every partition. */
  private Optional<Round> complete = Optional.empty();

  /** Returns the age of the last complete reading, unless topics may have switched since. */
  Optional<Long> ageMs(Round now) {
    return complete
        .filter(it -> it.mirror().step() == now.mirror().step())
        .map(it -> now.nowMs() - it.startMs());
  }

  List<SyncStatus.Growth> grown() {
    return differences.values().stream()
        .filter(it -> it.sourceEnd() > it.copiedEnd())
        .limit(SyncStatus.MAX_ENTRIES)
        .toList();
  }

  List<MirrorFinding> problems() {
    return problems;
  }

  Async<Unit> run(Round round, SourceMetadata metadata) {
    MirrorTopics topics = round.topics();
    List<MirrorFinding> found = new ArrayList<>();
    Map<SourcePartition, Long> copiedEnds = new LinkedHashMap<>();
    new TreeMap<>(metadata.topics())
        .forEach((name, source) -> {
          MirroredTopic topic = topics.switched().get(name);
          if (topic == null) {
            if (round.mirror().finished()
                && round.selection().copiesTopic(name, source.internal())) {
              found.add(
                  Code.SOURCE_CHANGED.ofTopic(
                      name,
                      "Topic %s exists on the source and was not copied. Move its clients to this cluster."
                          .formatted(Messages.quoted(name))));
            }
          } else if (topic.isReplacedBy(source.id())) {
            found.add(
                Code.SOURCE_CHANGED.ofTopic(
                    name,
                    ("Topic '%s' was created again on the source, and its new records are not copied. Move"
                            + " its producers to this cluster.")
                        .formatted(name)));
          } else if (topics.image().topic(topic.id()).isPresent()) {
            for (int index = 0; index < source.leaders().size(); index++) {
              MirroredPartition state =
                  topics.image().mirrors().partition(new PartitionId(topic.id(), index));
              copiedEnds.put(
                  new SourcePartition(name, index), state.seal().map(CopySeal::end).orElse(0L));
            }
          }
        });
    topics.switched().keySet().stream()
        .filter(it -> !metadata.topics().containsKey(it))
        .filter(it -> metadata.absent().get(it) != SourceMetadata.Absence.NONEXISTENT)
        .forEach(it -> found.add(TopicComparison.hidden(it, metadata)));
    Async<Map<SourcePartition, SourceResult<Long>>> read =
        copiedEnds.isEmpty()
            ? Async.of(Map.of())
            : round.await(done ->
                round
                    .source()
                    .offsets(metadata, copiedEnds.keySet(), Source.Boundary.HIGH_WATERMARK, done));
    return read.accept(ends -> {
      compare(round.mirror(), copiedEnds, ends, found);
      problems = found;
      if (found.stream().noneMatch(MirrorFinding::blocking)) {
        complete = Optional.of(round);
      }
    });
  }

  private void compare(
      MirrorImage mirror,
      Map<SourcePartition, Long> copiedEnds,
      Map<SourcePartition, SourceResult<Long>> ends,
      List<MirrorFinding> found) {
    boolean hadGrown = !grown().isEmpty();
    copiedEnds.forEach((partition, copiedEnd) ->
        Objects.requireNonNull(ends.get(partition))
            .handle(
                end -> {
                  if (end.equals(copiedEnd)) {
                    differences.remove(partition);
                  } else {
                    differences.put(
                        partition,
                        new SyncStatus.Growth(
                            partition.topic(), partition.index(), copiedEnd, end));
                  }
                },
                reason ->
                    found.add(
                        Code.PARTITION_UNKNOWN.ofPartition(
                            partition.topic(),
                            partition.index(),
                            Messages.because(
                                "Partition %s cannot be read from the source".formatted(partition),
                                reason)))));
    differences.forEach((partition, it) -> {
      if (it.sourceEnd() < it.copiedEnd()) {
        found.add(
            Code.SOURCE_CHANGED.ofPartition(
                partition.topic(),
                partition.index(),
                ("Partition %s was copied up to offset %d, but now ends at %d on the source. The source"
                        + " has lost records, so new writes to it may go unnoticed.")
                    .formatted(partition, it.copiedEnd(), it.sourceEnd())));
      }
    });
    if (!hadGrown && !grown().isEmpty()) {
      LOG.warn(
          "the source of mirror {} has records that were not copied before its topics became"
              + " writable; run: {}",
          mirror.name(),
          Messages.command("status", mirror));
    }
  }
}
