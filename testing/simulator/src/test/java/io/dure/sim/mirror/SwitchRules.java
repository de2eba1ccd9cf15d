package io.dure.sim.mirror;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.model.CopySeal;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks each promotion and failover when its topics become writable.
 *
 * <p>The source cannot be locked, so a promotion is compared with the source as it was when the
 * last partition was sealed. The final check comes after that moment, and may also see later
 * changes.
 */
final class SwitchRules {
  private static final String EXACT = "a promotion is exact";

  /**
   * The period from the last seal of a promotion to its completion.
   *
   * @param accepted the differences that the operator has accepted and that the mirror still
   *     reports
   */
  record Period(long fromUs, long toUs, List<MirrorFinding> accepted) {
    /** Returns true if one of these differences was accepted for the name, or for all names. */
    boolean accepts(String name, Code... codes) {
      return accepted.stream()
          .anyMatch(it ->
              List.of(codes).contains(it.code())
                  && (it.name().isEmpty() || it.name().equals(name)));
    }
  }

  private record LogState(List<LogBatch> lineage, long start, long end) {}

  private record TopicState(boolean replaced, int partitions, List<LogState> logs) {}

  private record Sealed(
      long step,
      long atUs,
      MirrorImage.Switch request,
      Map<TopicId, TopicState> topics,
      List<String> required) {}

  private final SourceCluster source;
  private final Map<PartitionId, Contents> contents = new HashMap<>();
  private final Map<TopicId, Period> promotions = new HashMap<>();
  private Optional<Sealed> sealed = Optional.empty();

  SwitchRules(SourceCluster source) {
    this.source = source;
  }

  /** Returns the records that a partition must have below its seal, once it is writable. */
  Contents contentsOf(CopiedLog log) {
    return contents.get(log.id);
  }

  Optional<Period> promotionOf(Copies.Topic topic) {
    return Optional.ofNullable(promotions.get(topic.state.id()));
  }

  void onImage(ClusterImage image, MirrorImage mirror, List<Copies.Topic> topics) {
    for (Copies.Topic topic : topics) {
      if (topic.isWritable() && !contents.containsKey(topic.logs.getFirst().id)) {
        onWritable(image, topic, topics);
      }
    }
    List<Copies.Topic> sealing =
        topics.stream().filter(it -> it.state.phase() == MirrorPhase.SEALING).toList();
    boolean areSealed =
        sealing.stream().flatMap(it -> it.logs.stream()).allMatch(it -> it.seal().isPresent());
    if (!sealing.isEmpty()
        && areSealed
        && sealed.filter(it -> it.step() == mirror.step()).isEmpty()) {
      sealed = Optional.of(capture(mirror, sealing));
    }
  }

  private Sealed capture(MirrorImage mirror, List<Copies.Topic> sealing) {
    Map<TopicId, TopicState> states = new HashMap<>();
    for (Copies.Topic topic : sealing) {
      SourceTopic original = topic.original;
      boolean replaced =
          original.deleted && source.publishedPartitions(source.topics.get(original.name)) > 0;
      List<LogState> logs =
          original.logs.stream()
              .map(it -> new LogState(it.lineage(), it.start(), it.end()))
              .toList();
      states.put(
          topic.state.id(), new TopicState(replaced, source.publishedPartitions(original), logs));
    }
    boolean isWhole = mirror.activeSwitch().orElseThrow().whole();
    List<String> required =
        source.topics.values().stream()
            .filter(it -> isWhole && source.publishedPartitions(it) > 0)
            .map(it -> it.name)
            .toList();
    return new Sealed(
        mirror.step(),
        source.scheduler.nowUs(),
        mirror.activeSwitch().orElseThrow(),
        states,
        required);
  }

  private void onWritable(ClusterImage image, Copies.Topic topic, List<Copies.Topic> all) {
    for (CopiedLog log : topic.logs) {
      log.require(
          log.seal().filter(CopySeal::closed).isPresent(),
          "a switch requires closed seals",
          log.state()::toString);
      log.require(
          openProducers(log.transactions(), log.start()).isEmpty(),
          "no transaction is open after a switch",
          log.transactions().open()::toString);
      contents.put(log.id, contents(image, log, log.batches()));
    }
    if (source.faulty) {
      source.coverage.count(Coverage.Case.SWITCHES_DURING_FAULTS);
    }
    if (topic.state.phase() == MirrorPhase.FAILED_OVER) {
      topic.logs.forEach(this::checkAborts);
      topic.logs.forEach(this::checkLoss);
      source.coverage.count(Coverage.Case.FAILED_OVER_TOPICS);
      return;
    }
    long step = topic.logs.getFirst().seal().orElseThrow().step();
    Rules.require(
        sealed.filter(it -> it.step() == step).isPresent(),
        "a promotion uses the seals of its step",
        topic.state::toString);
    Sealed then = sealed.orElseThrow();
    List<MirrorFinding> accepted =
        image.mirrors().mirror(Copies.MIRROR).orElseThrow().remaining().stream()
            .filter(it -> then.request().accepts(it.code(), it.name()))
            .toList();
    var period = new Period(then.atUs(), source.scheduler.nowUs(), accepted);
    TopicState state = then.topics().get(topic.state.id());
    Rules.require(
        !state.replaced() && topic.logs.size() >= state.partitions(),
        EXACT,
        () -> topic.state + " was created again or has more partitions");
    Rules.require(
        then.required().stream()
            .allMatch(name ->
                all.stream().anyMatch(it -> it.state.name().equals(name))
                    || period.accepts(
                        name, Code.TOPIC_NOT_COPIED, Code.SETTINGS_NOT_COPIED, Code.ACLS_NOT_COPIED)
                    || source.permissions.hasHidden(name, then.atUs())),
        EXACT,
        () -> "one of these topics is missing: " + then.required());
    topic.logs.forEach(
        log -> checkRecords(image, log, state.logs().get(log.id.index()), then.atUs()));
    checkSettings(image, topic, period);
    promotions.put(topic.state.id(), period);
    source.coverage.count(Coverage.Case.PROMOTED_TOPICS);
    source.profile.misbehaviors().forEach(source.coverage::countPromotion);
    source.coverage.count(
        accepted.isEmpty() ? Coverage.Case.EXACT_PROMOTIONS : Coverage.Case.ACCEPTED_DIFFERENCES);
  }

  /** A writable topic is compacted by its own settings, which a failover does not copy again. */
  private static Contents contents(ClusterImage image, CopiedLog log, List<LogBatch> batches) {
    boolean isCompacted = SourceTopic.compacts(image.topic(log.id.topic()).orElseThrow().configs());
    return new Contents(
        batches, isCompacted ? Long.MAX_VALUE : log.topic.original.compactableEnd(log.original));
  }

  /** Returns the producers whose open transactions have records at or after {@code start}. */
  static List<Long> openProducers(Transactions transactions, long start) {
    return transactions.open().entrySet().stream()
        .filter(it -> it.getValue().getLast().end() > start)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Checks the time at which a failover says that the copy had all records. */
  private void checkLoss(CopiedLog log) {
    CopySeal seal = log.seal().orElseThrow();
    if (seal.completeAtMs() >= 0 && seal.sourceEnd().filter(it -> it <= seal.end()).isPresent()) {
      long committed =
          log.original.committedSince(1_000 * (seal.completeAtMs() - SourceCluster.WALL_ORIGIN_MS));
      log.require(
          seal.end() >= committed,
          "a failover that reports no loss has all records",
          () -> "%s, but the source had reached offset %d".formatted(seal, committed));
      source.coverage.count(Coverage.Case.COMPLETE_FAILOVERS);
    }
  }

  private void checkAborts(CopiedLog log) {
    CopySeal seal = log.seal().orElseThrow();
    List<Long> reported =
        seal.transactions().stream().map(CopySeal.OpenTransaction::producerId).sorted().toList();
    var open =
        Transactions.in(log.batches().stream().filter(it -> it.end() <= seal.end()).toList())
            .open();
    boolean areOpen =
        log.hasUnseenBatches()
            || seal.transactions().stream()
                .allMatch(it ->
                    open.containsKey(it.producerId())
                        && open.get(it.producerId()).getFirst().base() == it.firstOffset());
    log.require(
        areOpen
            && reported.size() == seal.transactionCount()
            && reported.equals(log.aborted.stream().sorted().toList()),
        "a failover reports exactly the transactions that it aborts",
        () -> "%s, but it aborted %s of %s".formatted(seal, log.aborted, open));
    reported.forEach(_ -> source.coverage.count(Coverage.Case.ABORTED_TRANSACTIONS));
  }

  private void checkRecords(ClusterImage image, CopiedLog log, LogState then, long sealedUs) {
    CopySeal seal = log.seal().orElseThrow();
    if (log.original.truncatedUs < sealedUs && !log.topic.original.deleted) {
      log.require(
          seal.end() == then.end()
              && seal.start() >= then.start()
              && log.isPrefixOf(then.lineage(), log.original.start()),
          EXACT,
          () -> "%s, but the source had [%d,%d)".formatted(seal, then.start(), then.end()));
      contents.put(log.id, contents(image, log, then.lineage()));
    }
  }

  private void checkSettings(ClusterImage image, Copies.Topic topic, Period period) {
    SourceTopic original = topic.original;
    if (original.deleted) {
      return;
    }
    Map<String, String> settings = image.topic(topic.state.id()).orElseThrow().configs();
    List<SortedMap<String, String>> possible =
        original.overrides.between(period.fromUs(), period.toUs()).stream()
            .map(SourceTopic::effective)
            .toList();
    Rules.require(
        possible.contains(new TreeMap<>(settings))
            || period.accepts(original.name, Code.SETTINGS_NOT_COPIED),
        "a promotion copies the effective settings",
        () -> "%s has %s instead of %s".formatted(original.name, settings, possible));
    boolean isReadable = image.acls().contains(original.readAcl());
    Rules.require(
        !source.profile.hasAcls()
            || period.accepts("", Code.ACLS_NOT_COPIED)
            || original.readable.between(period.fromUs(), period.toUs()).contains(isReadable),
        "a promotion copies the ACLs",
        () -> "%s is readable: %s".formatted(original.name, isReadable));
    Rules.require(
        !image.acls().contains(original.fence()),
        "the source's fence is not copied",
        () -> original.name);
  }
}
