package io.dure.bench;

import java.io.IOException;
import java.util.List;

/**
 * Measures the elapsed time and the CPU time of the brokers, the client and the whole machine since
 * its creation. The machine's time includes kernel threads, which do I/O on behalf of the brokers.
 * It excludes the client and the idle brokers of the other systems.
 */
final class CpuMeter {
  private static final List<Long> CLIENT = List.of(ProcessHandle.current().pid());

  private final List<Long> brokers;
  private final List<Long> otherSystems;
  private final double brokersBefore;
  private final double compilersBefore;
  private final double clientBefore;
  private final double machineBefore;
  private final long startedNs;

  CpuMeter(List<Long> brokers) throws IOException {
    this.brokers = brokers;
    otherSystems =
        ProcessHandle.current()
            .children()
            .map(ProcessHandle::pid)
            .filter(pid -> !brokers.contains(pid))
            .toList();
    brokersBefore = ProcStat.cpuSeconds(brokers);
    compilersBefore = WarmTurn.compilerSeconds(ThreadStat.of(brokers));
    clientBefore = ProcStat.cpuSeconds(CLIENT);
    machineBefore = machineSeconds();
    startedNs = System.nanoTime();
  }

  /**
   * The figures of an interval, in seconds.
   *
   * @param compilers the part of {@code brokers} that their JIT compilers have used
   */
  record Usage(double elapsed, double brokers, double compilers, double machine, double client) {
    /** Adds the CPU times divided by {@code amount}, labelled with a unit such as s/GiB. */
    Figures addTo(Figures figures, String unit, double amount) {
      return figures
          .put("brokers CPU " + unit, brokers / amount)
          .put("machine CPU " + unit, machine / amount)
          .put("client CPU " + unit, client / amount)
          .put("client % of a core", 100 * client / elapsed);
    }
  }

  Usage read() throws IOException {
    double elapsed = (System.nanoTime() - startedNs) / 1e9;
    double client = ProcStat.cpuSeconds(CLIENT) - clientBefore;
    return new Usage(
        elapsed,
        ProcStat.cpuSeconds(brokers) - brokersBefore,
        WarmTurn.compilerSeconds(ThreadStat.of(brokers)) - compilersBefore,
        machineSeconds() - machineBefore - client,
        client);
  }

  private double machineSeconds() throws IOException {
    return ProcStat.machineBusySeconds() - ProcStat.cpuSeconds(otherSystems);
  }
}
