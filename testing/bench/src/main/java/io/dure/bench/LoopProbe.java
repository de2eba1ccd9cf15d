package io.dure.bench;

import com.sun.tools.attach.VirtualMachine;
import io.dure.bench.LoopEvents.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Attaches {@link LoopAgent} to a broker, and summarizes its events from then on. */
final class LoopProbe {
  private static final long TARGET_TURN_NS = 50_000_000;
  private static final int PRINTED_STACKS = 5;

  private record Event(Kind kind, long amount, String stack) {}

  private final Path file;
  private final long pid;
  private final long readBefore;

  LoopProbe(Cluster cluster, int node) throws Exception {
    pid = cluster.process(node).pid();
    file = cluster.directory().resolve("loop-events-" + pid).toAbsolutePath();
    Path jar = Path.of(LoopProbe.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
    try {
      jvm.loadAgent(jar.toString(), file.toString());
    } finally {
      jvm.detach();
    }
    readBefore = ProcStat.loopReadBytes(pid);
  }

  /** Adds the figures of the event loops, and prints the most frequent stacks of missed targets. */
  Figures addTo(Figures figures) throws IOException {
    List<Event> events =
        Files.readAllLines(file).stream()
            .map(line -> line.split("\t", -1))
            .filter(fields -> fields.length == 3)
            .map(fields -> new Event(Kind.valueOf(fields[0]), Long.parseLong(fields[1]), fields[2]))
            .toList();
    long longTurns = of(events, Kind.TURN).filter(it -> it.amount() > TARGET_TURN_NS).count();
    if (longTurns > 0) {
      printStacks(events, Kind.LONG_TURN_SAMPLE);
    }
    printStacks(events, Kind.INDEX_READ);
    printStacks(events, Kind.FREE);
    return figures
        .put(
            "longest turn CPU ms",
            of(events, Kind.TURN).mapToLong(Event::amount).max().orElse(0) / 1e6)
        .put("turns above 50 ms", (double) longTurns)
        .put("index reads on loops", (double) of(events, Kind.INDEX_READ).count())
        .put("frees on loops", (double) of(events, Kind.FREE).count())
        .put("MiB read on loops", (ProcStat.loopReadBytes(pid) - readBefore) / Large.MIB);
  }

  private static Stream<Event> of(List<Event> events, Kind kind) {
    return events.stream().filter(it -> it.kind() == kind);
  }

  private static void printStacks(List<Event> events, Kind kind) {
    of(events, kind)
        .collect(Collectors.groupingBy(Event::stack, Collectors.counting()))
        .entrySet()
        .stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(PRINTED_STACKS)
        .forEach(it -> System.out.printf("  %d x %s: %s%n", it.getValue(), kind, it.getKey()));
  }
}
