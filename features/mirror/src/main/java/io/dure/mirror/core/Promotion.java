package io.dure.mirror.core;

import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.SwitchReadings.Partition;
import io.dure.mirror.core.SwitchReadings.Reading;
import io.dure.mirror.core.SwitchReadings.Subject;
import io.dure.model.CopySeal;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.SyncStatus;
import io.dure.text.ProgramName;
import io.dure.text.ShellWord;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides the next phase of a promotion or failover. Topics are promoted only if every reading of
 * {@link #FINAL_CHECK} is present and recent, each sealed partition equals the source's, and the
 * operator has accepted every difference. A failover needs only the seals.
 *
 * <p>A failover reports the findings of the last pass over the source. Another is added if that
 * pass is missing or older than 30 s, or if this controller has not yet copied all group offsets.
 */
public final class Promotion {
  /**
   * The readings after the seals, in the order in which they are made. Everything is copied before
   * the source is read again, so an unchanged source had the same contents at one moment.
   */
  static final List<Subject> FINAL_CHECK =
      List.of(
          Subject.METADATA,
          Subject.TAILS,
          Subject.LEADERS,
          Subject.SETTINGS,
          Subject.GROUPS,
          Subject.OFFSETS,
          Subject.BROKERS,
          Subject.GROUPS_AGAIN,
          Subject.RANGES);

  private static final int MAX_NAMED_TOPICS = 4;

  /** The result of {@link #decide}. */
  public sealed interface Decision {}

  /** The decision needs this reading next. */
  public record Read(Subject subject) implements Decision {}

  /** The phase remains. Without blockers, the switch only waits for a routine step. */
  public record Wait(List<MirrorFinding> blockers) implements Decision {}

  /**
   * The topics move to another phase.
   *
   * @param findings the blockers that end the final check, or what remains in writable topics
   */
  public record Advance(MirrorPhase phase, List<MirrorFinding> findings) implements Decision {}

  private final SwitchReadings known;
  private final MirrorImage mirror;
  private final MirrorImage.Switch active;
  private final long nowMs;
  private final MirrorTiming timing;
  private final Set<String> topics;
  private final List<MirrorFinding> found = new ArrayList<>();

  private Promotion(SwitchReadings known, long nowMs, MirrorTiming timing) {
    this.known = known;
    this.mirror = known.mirror();
    this.active = mirror.activeSwitch().orElseThrow();
    this.nowMs = nowMs;
    this.timing = timing;
    this.topics = known.partitions().stream().map(Partition::topic).collect(Collectors.toSet());
  }

  public static Decision decide(SwitchReadings known, long nowMs, MirrorTiming timing) {
    var promotion = new Promotion(known, nowMs, timing);
    return switch (promotion.active.phase()) {
      case CATCHING_UP -> promotion.catchUp();
      case SEALING -> promotion.checkSealed();
      case FAILING_OVER -> promotion.failOver();
      case FOLLOWING, PROMOTED, FAILED_OVER -> throw new IllegalArgumentException("no switch");
    };
  }

  private Decision catchUp() {
    if (mirror.paused()) {
      String resume = command("resume");
      return new Wait(
          List.of(Code.MIRROR_PAUSED.of("", "The mirror is paused. To continue, run: " + resume)));
    }
    for (Subject subject : List.of(Subject.METADATA, Subject.PASS, Subject.RANGES)) {
      if (!include(subject)) {
        return new Read(subject);
      } else if (subject == Subject.METADATA && !blockers().isEmpty()) {
        return new Wait(blockers());
      }
    }
    for (Partition partition : known.partitions()) {
      PartitionFindings.ofStop(mirror, partition)
          .or(() -> PartitionFindings.ofCopy(partition, timing))
          .filter(it -> !isExplained(it))
          .ifPresent(found::add);
    }
    List<MirrorFinding> blockers = blockers();
    if (blockers.isEmpty() && nowMs >= known.notBeforeMs()) {
      return new Advance(MirrorPhase.SEALING, List.of());
    }
    // The quiet period is routine, so it is mentioned only if nothing else blocks.
    var others = blockers.stream().filter(it -> it.code() != Code.SOURCE_NOT_IDLE).toList();
    return new Wait(others.isEmpty() ? blockers : others);
  }

  /** The pass has a better remedy for a transaction that hangs. */
  private boolean isExplained(MirrorFinding finding) {
    return finding.code() == Code.OPEN_TRANSACTION
        && found.stream()
            .anyMatch(it ->
                it.blocking()
                    && it.code() == finding.code()
                    && it.topics().equals(finding.topics())
                    && it.name().equals(finding.name()));
  }

  private Decision checkSealed() {
    known.partitions().forEach(it -> PartitionFindings.ofStop(mirror, it).ifPresent(found::add));
    if (mirror.paused() || !found.isEmpty()) {
      return new Advance(MirrorPhase.CATCHING_UP, blockers());
    }
    Optional<Decision> unsealed = awaitSeals(_ -> true);
    if (unsealed.isPresent()) {
      return unsealed.get();
    }
    for (Subject subject : FINAL_CHECK) {
      if (!include(subject)) {
        return new Read(subject);
      }
      for (Partition partition : known.partitions()) {
        if (subject == Subject.RANGES) {
          CopySeal seal = partition.state().sealIn(mirror.step()).orElseThrow();
          PartitionFindings.ofSeal(partition, seal).ifPresent(found::add);
        } else if (subject == Subject.LEADERS) {
          found.addAll(PartitionFindings.ofLeader(partition));
        }
      }
      if (!blockers().isEmpty()) {
        return new Advance(MirrorPhase.CATCHING_UP, blockers());
      }
    }
    return new Advance(MirrorPhase.PROMOTED, relevant());
  }

  private Decision failOver() {
    Optional<Reading> pass = Optional.ofNullable(known.readings().get(Subject.PASS));
    unknownPass(pass.map(it -> nowMs - it.atMs()), timing.slowSyncMs()).ifPresent(found::add);
    if (!known.readings().containsKey(Subject.OFFSETS)) {
      String text = "The offsets of some groups or queues may never have been copied. ";
      found.add(Code.OFFSETS_NOT_COPIED.of("", text + SyncStatus.WITHOUT_OFFSETS));
    }
    pass.ifPresent(it -> found.addAll(it.findings()));
    known.partitions().forEach(it -> PartitionFindings.ofStop(mirror, it).ifPresent(found::add));
    return awaitSeals(CopySeal::closed)
        .orElseGet(() -> new Advance(MirrorPhase.FAILED_OVER, relevant()));
  }

  /** Returns a finding if the last pass over the source is missing or older than the limit. */
  public static Optional<MirrorFinding> unknownPass(Optional<Long> ageMs, long maxAgeMs) {
    if (ageMs.filter(ms -> ms <= maxAgeMs).isPresent()) {
      return Optional.empty();
    }
    String when = ageMs.map(ms -> "for " + Units.formatDuration(ms)).orElse("by this controller");
    return Optional.of(
        Code.READING_OLD
            .of(
                "",
                "The source's topics, settings, group offsets and ACLs have not been read %s."
                    .formatted(when))
            .withAmount(ageMs.orElse(0L)));
  }

  /** Waits for the seals of this step. A leader is named only once it is late. */
  private Optional<Decision> awaitSeals(Predicate<CopySeal> suffices) {
    List<Partition> unsealed =
        known.partitions().stream()
            .filter(it -> it.state().sealIn(mirror.step()).filter(suffices).isEmpty())
            .toList();
    boolean late = nowMs - known.sinceMs() >= timing.syncMs();
    var named = unsealed.stream().filter(it -> late || !it.hasLeader());
    return unsealed.isEmpty()
        ? Optional.empty()
        : Optional.of(new Wait(named.map(PartitionFindings::unsealed).toList()));
  }

  /** Adds the findings of a reading. Returns false if the reading is missing. */
  private boolean include(Subject subject) {
    Reading reading = known.readings().get(subject);
    if (reading == null) {
      return false;
    }
    found.addAll(reading.findings());
    long ageMs = nowMs - reading.atMs();
    if (ageMs > timing.maxReadingAgeMs()) {
      String text =
          "The source responds so slowly that the reading of %s is %s old."
              .formatted(subject, Units.formatDuration(ageMs));
      found.add(Code.READING_OLD.of(subject.name(), text).withAmount(ageMs));
    }
    return true;
  }

  /** Returns the findings that concern the topics of the switch. */
  private List<MirrorFinding> relevant() {
    return found.stream()
        .filter(it ->
            active.whole()
                || it.topics().isEmpty()
                || it.topics().stream().anyMatch(topics::contains))
        .distinct()
        .toList();
  }

  private List<MirrorFinding> blockers() {
    return relevant().stream()
        .filter(it -> it.blocking() && !active.accepts(it.code(), it.name()))
        .map(Promotion::withOption)
        .map(this::withAlternative)
        .toList();
  }

  private static MirrorFinding withOption(MirrorFinding finding) {
    String value = finding.code() + (finding.name().isEmpty() ? "" : ":" + finding.name());
    return finding.code().kind() == MirrorFinding.Kind.DIFFERENCE
        ? finding.saying(
            finding.message() + " To promote anyway, add: --accept " + ShellWord.quote(value))
        : finding;
  }

  /**
   * Adds the commands that leave the topic of an obstacle behind. The operator may be unable to
   * remove the obstacle, as when a provider's monitor writes to the topic.
   */
  private MirrorFinding withAlternative(MirrorFinding finding) {
    if (finding.kind() != MirrorFinding.Kind.OBSTACLE || finding.topics().size() != 1) {
      return finding;
    }
    String topic = finding.topics().getFirst();
    String separator = finding.message().endsWith(".") ? " " : ". ";
    return finding.saying(
        finding.message() + separator + (active.whole() ? exclusion(topic) : narrowing(topic)));
  }

  /** Repeats the present patterns, because the option replaces them. */
  private String exclusion(String topic) {
    String options =
        Stream.concat(
                mirror.options().excludedTopics().stream(), Stream.of(topic.replace(".", "[.]")))
            .distinct()
            .map(it -> " --exclude " + ShellWord.quote(it))
            .collect(Collectors.joining());
    return "To leave the topic behind and erase its copy, run: %s%s && %s --erase-topics --topics %s"
        .formatted(command("alter"), options, command("delete"), ShellWord.quote(topic));
  }

  private String narrowing(String topic) {
    if (topics.size() > MAX_NAMED_TOPICS) {
      return "To leave the topic behind, select only the others: "
          + command("promote")
          + " --topics PATTERN";
    }
    String others =
        topics.stream()
            .filter(it -> !it.equals(topic))
            .sorted()
            .map(it -> " --topics " + ShellWord.quote(it))
            .collect(Collectors.joining());
    return "To leave the topic behind, run: "
        + command("promote")
        + (others.isEmpty() ? " --cancel" : others);
  }

  private String command(String action) {
    return "%s mirror %s %s".formatted(ProgramName.DURE, action, mirror.name());
  }
}
