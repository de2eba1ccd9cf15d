package io.dure.sim.sweep;

import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** Runs the selected cases of the selected histories on several threads. */
final class Sweep {
  /**
   * Selects cases. Each string matches the names that contain it.
   *
   * @param oneIn the sampling interval: one in this many matching cases is run
   */
  record Selection(String history, String file, String fault, int oneIn) {
    List<History> histories() {
      return History.all().stream().filter(each -> each.name().contains(history)).toList();
    }

    List<Fault> faults(Recording recording) {
      // Histories are similar, so each one starts its sample at a different position.
      int start = Math.floorMod(recording.history().name().hashCode(), oneIn);
      List<Fault> matching =
          Faults.of(recording).stream()
              .filter(each -> each.path().contains(file) && each.kind().label().contains(fault))
              .sorted(Comparator.comparing(Fault::kind))
              .toList();
      return IntStream.range(0, matching.size())
          .filter(index -> index % oneIn == start)
          .mapToObj(matching::get)
          .toList();
    }
  }

  private Sweep() {}

  /** Runs the cases and adds their results to the report. */
  static void run(Selection selection, int threads, SweepReport report) {
    try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
      List<CompletableFuture<List<Runnable>>> histories =
          selection.histories().stream()
              .map(each ->
                  CompletableFuture.supplyAsync(() -> cases(each, selection, report), executor))
              .toList();
      var cases = new ArrayList<Runnable>();
      histories.forEach(each -> cases.addAll(each.join()));
      // Shuffle so that violations in any history appear early, and an interrupted sweep samples
      // all histories.
      Collections.shuffle(cases, new Random(0));
      report.onStart(cases.size());
      cases.stream()
          .map(each -> CompletableFuture.runAsync(each, executor))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static List<Runnable> cases(History history, Selection selection, SweepReport report) {
    Recording recording;
    try {
      recording = HistoryRun.record(history, Trace.DISCARD);
    } catch (RuntimeException | AssertionError e) {
      report.onFailure(history, Fault.NONE, false, e);
      return List.of();
    }
    return selection.faults(recording).stream()
        .<Runnable>map(fault -> () -> runCase(recording, fault, report))
        .toList();
  }

  private static void runCase(Recording recording, Fault fault, SweepReport report) {
    boolean waits = UndetectableFaults.includes(recording, fault);
    try {
      boolean wroteEarly = CaseRun.run(recording, fault, waits, Trace.DISCARD);
      report.onPass(recording.history(), fault, waits, wroteEarly);
    } catch (RuntimeException | AssertionError e) {
      report.onFailure(recording.history(), fault, waits, e);
    }
  }
}
