package io.dure.bench;

import java.io.IOException;

/**
 * Measures how busy the cores are, and for how long the host of a virtual machine withholds them. A
 * host's CPU quota may also cover the emulation of the disk. It then pauses the whole machine, but
 * only for a system that flushes.
 */
record MachineUse(long startedNs, double busySeconds, double stolenSeconds) {
  static MachineUse start() throws IOException {
    return new MachineUse(
        System.nanoTime(), ProcStat.machineBusySeconds(), ProcStat.machineStolenSeconds());
  }

  /** Returns the shares since the start. */
  Figures figures() throws IOException {
    MachineUse now = start();
    double coreSeconds =
        Runtime.getRuntime().availableProcessors() * (now.startedNs - startedNs) / 1e9;
    return new Figures()
        .put("cores busy %", 100 * (now.busySeconds - busySeconds) / coreSeconds)
        .put("cores stolen %", 100 * (now.stolenSeconds - stolenSeconds) / coreSeconds);
  }
}
