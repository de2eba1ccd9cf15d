package io.dure.rpc;

import io.dure.model.CopyStop;
import io.dure.model.MirrorProblem;
import io.dure.model.MirrorProblem.Condition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the problems in the report of a mirror, for the doctor. */
public final class MirrorProblems {
  /** Leader changes on either side interrupt copying for less than this. */
  private static final long WAITING_GRACE_MS = 15_000;

  private static final long MAX_BEHIND_MS = 300_000;
  private static final long MAX_READING_AGE_MS = 60_000;

  private final MirrorReport mirror;
  private final List<MirrorProblem> problems = new ArrayList<>();

  private MirrorProblems(MirrorReport mirror) {
    this.mirror = mirror;
  }

  /** Returns at most one problem of each kind, except that stops are listed by cause. */
  public static List<MirrorProblem> of(MirrorReport mirror) {
    var found = new MirrorProblems(mirror);
    mirror.sync().ifPresent(found::growth);
    // The source of a finished mirror is expected to be shut down.
    if (!mirror.finished()) {
      found.stops();
      found.progress();
      mirror
          .sync()
          .ifPresentOrElse(
              sync -> {
                found.list(Condition.PROMOTION_BLOCKED, sync.blockers());
                found.list(Condition.NOT_COPIED, sync.unresolved());
              },
              () -> found.list(Condition.NOT_COPIED, List.of(SyncStatus.UNKNOWN)));
    }
    return List.copyOf(found.problems);
  }

  private void growth(SyncStatus sync) {
    if (!sync.grown().isEmpty()) {
      SyncStatus.Growth first = sync.grown().getFirst();
      add(
          Condition.SOURCE_AHEAD,
          missingOffsets(sync),
          first.topic() + "-" + first.partition(),
          "");
    }
  }

  /** Returns the number of offsets that the source has beyond the ends of the switched topics. */
  public static long missingOffsets(SyncStatus sync) {
    return sync.grown().stream()
        .mapToLong(it -> it.sourceEnd() - it.copiedEnd())
        .reduce(0, MirrorSummary::saturatedSum);
  }

  /** Like {@link #missingOffsets}, but empty instead of 0 if the source has not been read. */
  public static Optional<Long> knownMissingOffsets(MirrorReport mirror) {
    boolean watches = mirror.topics().stream().anyMatch(it -> it.phase().isWritable());
    return mirror
        .sync()
        .filter(it ->
            !watches
                || !it.grown().isEmpty()
                || it.grownAgeMs().filter(ms -> ms < MAX_READING_AGE_MS).isPresent())
        .map(MirrorProblems::missingOffsets);
  }

  private void stops() {
    Map<CopyStop.Cause, List<MirrorRow>> byCause = new EnumMap<>(CopyStop.Cause.class);
    for (MirrorRow each : inState(MirrorState.STOPPED)) {
      CopyStop stop = each.partition().stop().orElseThrow();
      byCause.computeIfAbsent(stop.cause(), _ -> new ArrayList<>()).add(each);
    }
    for (List<MirrorRow> stopped : byCause.values()) {
      MirrorRow first = stopped.getFirst();
      CopyStop stop = first.partition().stop().orElseThrow();
      String remedy = stop.remedy(mirror.name(), first.topic().name());
      add(Condition.STOPPED, stopped.size(), first.name(), sentence(stop.detail()) + " " + remedy);
    }
  }

  private void progress() {
    Optional<String> unreachable = mirror.sync().flatMap(SyncStatus::sourceProblem);
    if (mirror.paused()) {
      add(Condition.PAUSED, 0, "", "");
    } else if (unreachable.isPresent()) {
      add(Condition.SOURCE_UNREACHABLE, 0, "", sentence(unreachable.get()));
    } else {
      waiting();
      behind();
    }
  }

  private void waiting() {
    List<MirrorRow> waiting =
        inState(MirrorState.WAITING).stream()
            .filter(it ->
                it.partition().progress().filter(MirrorProblems::hasLastingProblem).isPresent())
            .toList();
    if (!waiting.isEmpty()) {
      MirrorRow first = waiting.getFirst();
      add(
          Condition.WAITING,
          waiting.size(),
          first.name(),
          sentence(first.summary().reason().orElseThrow()));
    }
  }

  private static boolean hasLastingProblem(CopyProgress progress) {
    return progress
        .behindMs()
        .map(ms -> ms >= WAITING_GRACE_MS)
        .orElse(progress.problem().isPresent());
  }

  private void behind() {
    Stream.of(MirrorState.COPYING, MirrorState.PROMOTING)
        .flatMap(state -> inState(state).stream())
        .max(Comparator.comparingLong(MirrorProblems::behindMs))
        .filter(it -> behindMs(it) >= MAX_BEHIND_MS)
        .ifPresent(it -> add(Condition.BEHIND, behindMs(it) / 60_000, it.name(), ""));
  }

  private static long behindMs(MirrorRow row) {
    return row.summary().behindMs().orElse(0L);
  }

  private void list(Condition condition, List<String> entries) {
    if (!entries.isEmpty()) {
      add(condition, entries.size(), "", entries.getFirst());
    }
  }

  private List<MirrorRow> inState(MirrorState state) {
    return MirrorRow.of(mirror).filter(it -> it.summary().state() == state).toList();
  }

  private void add(Condition condition, long amount, String subject, String detail) {
    problems.add(new MirrorProblem(mirror.name(), condition, amount, subject, detail));
  }

  /** Capitalizes a text and ends it with a period. */
  private static String sentence(String text) {
    if (text.isEmpty()) {
      return text;
    }
    return Character.toUpperCase(text.charAt(0))
        + text.substring(1)
        + (text.endsWith(".") ? "" : ".");
  }
}
