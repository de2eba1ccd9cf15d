package io.dure.mirror.coordinator;

import io.dure.base.Endpoint;
import io.dure.base.PartitionId;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopySeal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The last part of a promotion, once its partitions are sealed. It first copies everything other
 * than records, and then reads the source again. If the source is unchanged, both clusters had the
 * same records and group offsets at one moment.
 */
final class FinalCheck {
  private static final int CONCURRENT_BROKERS = 4;

  /** A part of the check, which passes its blockers to the callback. */
  private interface Stage {
    void run(Consumer<List<String>> done);
  }

  private final Round round;
  private final Sync sync;
  private final List<MirrorTopics.Partition> partitions;
  private final Set<SourcePartition> names = new HashSet<>();
  private final boolean allowActiveGroups;
  private SourceMetadata metadata;
  private SourceGroups copiedGroups = new SourceGroups(Map.of(), Map.of(), Optional.empty());

  /**
   * Prepares the check.
   *
   * @param partitions the partitions of the promotion, each with a seal from the current step
   */
  FinalCheck(
      Round round, Sync sync, SourceMetadata metadata, List<MirrorTopics.Partition> partitions) {
    this.round = round;
    this.sync = sync;
    this.metadata = metadata;
    this.partitions = partitions;
    this.allowActiveGroups = round.mirror().activeSwitch().orElseThrow().allowActiveGroups();
    partitions.forEach(it -> names.add(it.source()));
  }

  /** Passes the blockers of the first stage that has any to {@code done}. */
  void run(Consumer<List<String>> done) {
    List<Stage> stages =
        List.of(
            this::checkSeals,
            this::copySettingsAndAcls,
            this::copyOffsets,
            next -> TailCheck.run(round, partitions, next),
            this::rereadTopics,
            this::rereadGroups,
            this::rereadRanges);
    List<String> blockers = new ArrayList<>();
    Tasks.run(
        stages,
        1,
        (stage, next) -> {
          if (blockers.isEmpty()) {
            stage.run(found -> {
              blockers.addAll(found);
              next.run();
            });
          } else {
            next.run();
          }
        },
        () -> done.accept(blockers));
  }

  private CopySeal seal(MirrorTopics.Partition partition) {
    return partition.state().sealIn(round.mirror().step()).orElseThrow();
  }

  private void checkSeals(Consumer<List<String>> done) {
    List<String> blockers = new ArrayList<>();
    for (MirrorTopics.Partition partition : partitions) {
      if (!seal(partition).closed()) {
        blockers.add(
            "Partition %s has an open transaction. Stop its producers on the source."
                .formatted(partition.source()));
      }
    }
    done.accept(blockers);
  }

  private void copySettingsAndAcls(Consumer<List<String>> done) {
    TopicComparison comparison = TopicComparison.of(round.topics(), round.selection(), metadata);
    if (comparison.blockers().isEmpty()) {
      sync.copyTopicsAndAcls(round, comparison, true, done);
    } else {
      done.accept(comparison.blockers());
    }
  }

  private void copyOffsets(Consumer<List<String>> done) {
    Map<PartitionId, Long> ends = new HashMap<>();
    partitions.forEach(it -> ends.put(it.id(), seal(it).end()));
    sync.readGroups(
        round,
        metadata,
        names,
        groups -> {
          copiedGroups = groups;
          List<String> blockers = new ArrayList<>(Blockers.ofGroups(groups, allowActiveGroups));
          blockers.addAll(sync.aclBlockers(round));
          if (blockers.isEmpty()) {
            new OffsetSync()
                .run(
                    round,
                    groups,
                    partitions,
                    ends,
                    it -> done.accept(round.topics().blockers(it)));
          } else {
            done.accept(blockers);
          }
        });
  }

  /** Asks every broker, because one that lags would not know of a new topic or partition. */
  private void rereadTopics(Consumer<List<String>> done) {
    Map<Integer, Endpoint> brokers = new TreeMap<>(metadata.brokers());
    List<String> blockers = new ArrayList<>();
    Consumer<SourceMetadata> compare =
        view -> {
          blockers.addAll(TopicComparison.of(round.topics(), round.selection(), view).blockers());
          if (!brokers.keySet().containsAll(view.brokers().keySet())) {
            blockers.add("A broker has joined the source during the promotion.");
          }
          metadata = withLatestLeaders(metadata, view);
        };
    if (brokers.isEmpty()) {
      blockers.add("The source lists no brokers.");
    }
    Tasks.run(
        brokers.values(),
        CONCURRENT_BROKERS,
        (broker, next) ->
            round
                .source()
                .metadataFrom(
                    broker,
                    Optional.empty(),
                    round.guard(result -> {
                      result.handle(
                          compare,
                          reason ->
                              blockers.add(
                                  Messages.because(
                                      "A broker of the source cannot be reached", reason)));
                      next.run();
                    })),
        () -> done.accept(blockers));
  }

  /** Prefers the leaders of later epochs, because a deposed leader reports an old end. */
  static SourceMetadata withLatestLeaders(SourceMetadata known, SourceMetadata view) {
    Map<String, SourceMetadata.Topic> topics = new HashMap<>();
    known
        .topics()
        .forEach((name, topic) -> {
          List<Optional<SourceMetadata.Leader>> leaders = new ArrayList<>();
          for (Optional<SourceMetadata.Leader> leader : topic.leaders()) {
            leaders.add(
                view.leader(new SourcePartition(name, leaders.size()))
                    .filter(other -> leader.filter(it -> it.epoch() > other.epoch()).isEmpty())
                    .or(() -> leader));
          }
          topics.put(name, new SourceMetadata.Topic(name, topic.id(), topic.internal(), leaders));
        });
    return new SourceMetadata(known.clusterId(), known.brokers(), topics);
  }

  private void rereadGroups(Consumer<List<String>> done) {
    GroupReader.read(
        round,
        metadata,
        names,
        groups -> done.accept(Blockers.ofGroupsAfterCopy(copiedGroups, groups, allowActiveGroups)));
  }

  private void rereadRanges(Consumer<List<String>> done) {
    SourceRange.read(
        round,
        metadata,
        partitions,
        ranges -> {
          List<String> blockers = new ArrayList<>();
          for (MirrorTopics.Partition partition : partitions) {
            SourcePartition name = partition.source();
            Objects.requireNonNull(ranges.get(name))
                .handle(
                    range -> Blockers.ofSeal(name, range, seal(partition)).ifPresent(blockers::add),
                    reason -> blockers.add(Blockers.unreadable(name, reason)));
          }
          done.accept(blockers);
        });
  }
}
