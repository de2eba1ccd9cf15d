package io.dure.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.mirror.core.Promotion.Advance;
import io.dure.mirror.core.Promotion.Decision;
import io.dure.mirror.core.SwitchReadings.OnSource;
import io.dure.mirror.core.SwitchReadings.Reading;
import io.dure.mirror.core.SwitchReadings.Subject;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorFinding.Kind;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorSource;
import io.dure.rpc.CopyProgress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the decisions of {@link Promotion} with its rules, for all combinations of inputs. */
class PromotionTest {
  private static final MirrorTiming TIMING = MirrorTiming.DEFAULTS;
  private static final long NOW_MS = 1_000_000;
  private static final long STEP = 7;
  private static final List<Subject> BEFORE_SEALS =
      List.of(Subject.METADATA, Subject.PASS, Subject.RANGES);
  private static final List<Subject> AFTER_SEALS =
      List.copyOf(EnumSet.complementOf(EnumSet.of(Subject.PASS)));

  /** Readings that allow the next phase until a test changes them. */
  private static final class Case {
    final MirrorPhase phase;
    final Map<Subject, Reading> readings = new EnumMap<>(Subject.class);
    boolean whole = true;
    boolean paused;
    boolean allowActiveGroups;
    List<String> accepted = List.of();
    long sinceMs = NOW_MS;
    long notBeforeMs = NOW_MS;
    boolean hasLeader = true;
    boolean responds = true;
    boolean stopped;
    boolean closed = true;
    long sealStep = STEP;
    long start = 0;
    long end = 2;
    List<MirrorFinding> ofLeader = List.of();
    OnSource source = new OnSource.Known(new SourceRange(0, 2, 2), QuietPeriod.State.QUIET);

    Case(MirrorPhase phase) {
      this.phase = phase;
      List.of(Subject.values()).forEach(it -> readings.put(it, new Reading(NOW_MS, List.of())));
    }

    Decision decide() {
      var active = new MirrorImage.Switch(phase, whole, allowActiveGroups, accepted);
      var mirror =
          new MirrorImage(
              "old",
              new UUID(1, 1),
              "source",
              new MirrorSource("host:1", Map.of()),
              MirrorOptions.DEFAULTS,
              paused,
              STEP,
              Optional.of(active),
              false,
              List.of());
      Optional<Long> none = Optional.empty();
      MirroredPartition state =
          MirroredPartition.INITIAL.with(
              new CopySeal(sealStep, start, end, none, -1, List.of(), 0, closed));
      var progress =
          new CopyProgress(
              start, end, none, none, none, none, Optional.empty(), 0, 0, ofLeader, end);
      var partition =
          new SwitchReadings.Partition(
              "orders",
              0,
              hasLeader,
              stopped ? state.with(new CopyStop(CopyStop.Cause.INVALID_BATCH, 1, "detail")) : state,
              Optional.of(progress).filter(_ -> responds),
              source);
      return Promotion.decide(
          new SwitchReadings(mirror, sinceMs, notBeforeMs, List.of(partition), readings),
          NOW_MS,
          TIMING);
    }

    List<Subject> subjects() {
      return phase == MirrorPhase.SEALING ? AFTER_SEALS : BEFORE_SEALS;
    }

    boolean advances() {
      return decide() instanceof Advance it && it.phase() != MirrorPhase.CATCHING_UP;
    }

    List<MirrorFinding> findings() {
      return switch (decide()) {
        case Advance it -> it.findings();
        case Promotion.Wait it -> it.blockers();
        case Promotion.Read it -> throw new AssertionError(it);
      };
    }
  }

  /** The choices of one run of {@link #forAll}. */
  private static final class Choices {
    final List<Integer> made = new ArrayList<>();
    final List<Integer> limits = new ArrayList<>();
    int next;

    int below(int limit) {
      if (next == made.size()) {
        made.add(0);
        limits.add(limit);
      }
      return made.get(next++);
    }

    boolean flag() {
      return below(2) == 1;
    }

    <T> T of(List<T> values) {
      return values.get(below(values.size()));
    }

    Case promotion() {
      return new Case(flag() ? MirrorPhase.SEALING : MirrorPhase.CATCHING_UP);
    }

    void require(boolean holds, Case state) {
      if (!holds) {
        throw new AssertionError("choices " + made + " lead to " + state.decide());
      }
    }
  }

  /** Runs the check for every sequence of choices, and returns the number of runs. */
  private static int forAll(Consumer<Choices> check) {
    var choices = new Choices();
    for (int runs = 1; ; runs++) {
      choices.next = 0;
      check.accept(choices);
      while (!choices.made.isEmpty() && choices.made.getLast() + 1 == choices.limits.getLast()) {
        choices.made.removeLast();
        choices.limits.removeLast();
      }
      if (choices.made.isEmpty()) {
        return runs;
      }
      choices.made.add(choices.made.removeLast() + 1);
    }
  }

  @Test
  @Tag("slow")
  void missingOldOrFailedReadingNeverAdvances() {
    var failure = List.of(Code.SOURCE_UNREACHABLE.of("", "Denied."));
    long oldestMs = NOW_MS - TIMING.maxReadingAgeMs();
    int runs =
        forAll(choose -> {
          Case it = choose.promotion();
          boolean known = true;
          for (Subject subject : it.subjects()) {
            int state = choose.below(4);
            known &= state == 0;
            it.readings.put(
                subject,
                new Reading(
                    state == 1 ? oldestMs - 1 : oldestMs, state == 2 ? failure : List.of()));
            if (state == 3) {
              it.readings.remove(subject);
            }
          }
          choose.require(it.advances() == known, it);
        });
    assertThat(runs).isEqualTo(64 + 262_144);
  }

  @Test
  void sourceIsReadAgainAfterEverythingIsCopied() {
    var it = new Case(MirrorPhase.SEALING);
    it.readings.clear();
    List<Subject> order = new ArrayList<>();
    while (it.decide() instanceof Promotion.Read(Subject subject)) {
      order.add(subject);
      it.readings.put(subject, new Reading(NOW_MS, List.of()));
    }
    assertThat(order)
        .containsExactlyInAnyOrderElementsOf(AFTER_SEALS)
        .containsSubsequence(Subject.SETTINGS, Subject.GROUPS, Subject.OFFSETS, Subject.BROKERS)
        .endsWith(Subject.GROUPS_AGAIN, Subject.RANGES);
  }

  @Test
  @Tag("slow")
  void findingBlocksUnlessItIsANoteOrAcceptedOrForOtherTopics() {
    forAll(choose -> {
      Case it = choose.promotion();
      Code code = choose.of(List.of(Code.values()));
      List<String> topics =
          choose.of(List.of(List.of(), List.of("other", "orders"), List.of("other")));
      MirrorFinding finding = code.of("app", "Text.").in(topics);
      if (it.phase == MirrorPhase.SEALING && choose.flag()) {
        it.ofLeader = List.of(finding);
      } else {
        it.readings.put(choose.of(it.subjects()), new Reading(NOW_MS, List.of(finding)));
      }
      it.whole = choose.flag();
      it.allowActiveGroups = choose.flag();
      int option = choose.below(5);
      it.accepted =
          List.of(
              List.of(code.name(), code + ":app", code + ":ap", code + ":", "OTHER:app")
                  .get(option));

      boolean concerns = it.whole || !topics.equals(List.of("other"));
      boolean allowed =
          it.allowActiveGroups && Set.of(Code.GROUP_ACTIVE, Code.GROUP_ACTIVE_HERE).contains(code);
      boolean accepted = code.kind() == Kind.DIFFERENCE && (option < 2 || allowed);
      boolean blocks = concerns && code.kind() != Kind.NOTE && !accepted;
      choose.require(it.advances() == !blocks, it);
      boolean shown = blocks || (concerns && it.phase == MirrorPhase.SEALING);
      choose.require(
          it.findings().stream()
              .map(MirrorFinding::code)
              .toList()
              .equals(shown ? List.of(code) : List.of()),
          it);
    });
  }

  @Test
  void partitionAdvancesOnlyIfItEqualsTheSourceWhateverIsAccepted() {
    List<String> everything = EnumSet.allOf(Code.class).stream().map(Code::name).toList();
    forAll(choose -> {
      Case it = choose.promotion();
      it.accepted = everything;
      it.paused = choose.flag();
      it.stopped = choose.flag();
      it.responds = choose.flag();
      it.closed = choose.flag();
      it.sealStep = STEP - choose.below(2);
      it.notBeforeMs = NOW_MS + choose.below(2);
      it.start = choose.below(2);
      it.end = 1L + choose.below(3);
      boolean equal = false;
      boolean quiet = false;
      it.source = new OnSource.Unknown("throttled");
      if (choose.flag()) {
        var range = new SourceRange(choose.below(2), 1 + choose.below(3), 1 + choose.below(3));
        var activity = choose.of(List.of(QuietPeriod.State.values()));
        it.source = new OnSource.Known(range, activity);
        equal =
            it.end == range.highWatermark()
                && it.end == range.lastStable()
                && it.start >= range.start();
        quiet = activity == QuietPeriod.State.QUIET;
      }
      boolean ready =
          it.phase == MirrorPhase.SEALING
              ? it.closed && it.sealStep == STEP
              : quiet && it.notBeforeMs == NOW_MS;
      choose.require(
          it.advances() == (equal && ready && it.responds && !it.paused && !it.stopped), it);
    });
  }

  @Test
  void failoverNeedsOnlyClosedSealsAndKeepsWhatIsKnown() {
    MirrorFinding known = Code.OFFSETS_AHEAD.of("app", "Text.");
    forAll(choose -> {
      var it = new Case(MirrorPhase.FAILING_OVER);
      it.paused = choose.flag();
      it.stopped = choose.flag();
      it.closed = choose.flag();
      it.sealStep = STEP - choose.below(2);
      it.source = new OnSource.Unknown("unreachable");
      it.readings.clear();
      int pass = choose.below(3);
      if (pass < 2) {
        it.readings.put(
            Subject.PASS, new Reading(NOW_MS - TIMING.slowSyncMs() - pass, List.of(known)));
      }
      boolean hasOffsets = choose.flag();
      if (hasOffsets) {
        it.readings.put(Subject.OFFSETS, new Reading(NOW_MS, List.of()));
      }
      choose.require(it.advances() == (it.closed && it.sealStep == STEP), it);
      List<Code> codes = it.findings().stream().map(MirrorFinding::code).toList();
      choose.require(
          !it.advances()
              || (codes.contains(Code.READING_OLD) == (pass > 0)
                  && codes.contains(Code.OFFSETS_AHEAD) == (pass < 2)
                  && codes.contains(Code.OFFSETS_NOT_COPIED) != hasOffsets
                  && codes.contains(Code.PARTITION_STOPPED) == it.stopped),
          it);
    });
  }

  @Test
  void leaderThatHasNotSealedIsNamedOnlyIfItIsLateOrMissing() {
    var it = new Case(MirrorPhase.SEALING);
    it.sealStep = STEP - 1;
    assertThat(it.decide()).isEqualTo(new Promotion.Wait(List.of()));

    it.hasLeader = false;
    assertThat(it.findings()).extracting(MirrorFinding::code).containsExactly(Code.NO_LEADER);

    it.hasLeader = true;
    it.sinceMs = NOW_MS - TIMING.syncMs();
    assertThat(it.findings()).extracting(MirrorFinding::code).containsExactly(Code.NOT_SEALED);
  }

  @Test
  void differenceNamesTheOptionThatAcceptsIt() {
    var it = new Case(MirrorPhase.CATCHING_UP);
    it.readings.put(
        Subject.PASS, new Reading(NOW_MS, List.of(Code.OFFSETS_AHEAD.of("my app", "Text."))));

    assertThat(it.findings().getFirst().message()).endsWith("--accept 'OFFSETS_AHEAD:my app'");
  }
}
