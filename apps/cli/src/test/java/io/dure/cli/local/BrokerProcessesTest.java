package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.terminal.CommandException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the broker processes of {@code dure up} and {@code dure demo}, with a script in place of
 * the broker.
 */
class BrokerProcessesTest {
  @TempDir Path directory;

  private BrokerProcesses processes(String script) throws Exception {
    Path launcher = directory.resolve("dure");
    Files.writeString(launcher, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    return new BrokerProcesses(List.of(launcher.toString()));
  }

  private BrokerProcess start(BrokerProcesses processes, int node) {
    var plan =
        new BrokerProcess.Plan(
            node, "127.0.0.1:1", directory.resolve("node-" + node), List.of(), "off");
    return processes.start(plan, directory.resolve("node-" + node + ".log"));
  }

  @Test
  void earlyExitIsReportedWithLogTail() throws Exception {
    BrokerProcess broker = start(processes("echo the disk is full >&2"), 1);

    assertThatThrownBy(() -> broker.awaitReady(60_000))
        .isInstanceOf(CommandException.class)
        .hasMessageStartingWith("broker 1 exited before it was ready; its log (")
        .hasMessageEndingWith("the disk is full")
        .hasMessageNotContaining("CommandException");
  }

  @Test
  void logTailOmitsEarlierRuns() throws Exception {
    Files.writeString(directory.resolve("node-1.log"), "an earlier run\n");
    BrokerProcess broker = start(processes("echo this run >&2"), 1);

    assertThatThrownBy(() -> broker.awaitReady(60_000))
        .hasMessageEndingWith("this run")
        .hasMessageNotContaining("an earlier run");
  }

  @Test
  void restartCommandUsesAbsoluteDataDirectory() throws Exception {
    Path here = Path.of("").toAbsolutePath();
    Path data = directory.resolve("node-1");
    var plan = new BrokerProcess.Plan(1, "127.0.0.1:1", here.relativize(data), List.of(), "off");
    BrokerProcess broker = processes("exit 0").start(plan, directory.resolve("node-1.log"));

    assertThat(broker.awaitExit(60_000)).isTrue();
    assertThat(broker.command()).containsPattern(" --data '?/"); // a path with spaces is quoted
  }

  @Test
  void restartCommandHasVariablesInsteadOfSecrets() throws Exception {
    String settings =
        "-c backup.secret=hidden -c listener.name.a.plain.sasl.jaas.config=x=hidden -c num.partitions=3";
    var plan =
        new BrokerProcess.Plan(1, "127.0.0.1:1", directory, List.of(settings.split(" ")), "off");
    BrokerProcess broker = processes("exit 0").start(plan, directory.resolve("node-1.log"));

    assertThat(broker.awaitExit(60_000)).isTrue();
    assertThat(broker.command())
        .contains("\"${BACKUP_SECRET:?}\"", "num.partitions=3")
        .doesNotContain("hidden");
  }

  /** Virtual threads that wait for pipes can keep all later virtual threads from running. */
  @Test
  void outputIsReadByAPlatformThread() throws Exception {
    BrokerProcess broker = start(processes("echo ready node=7; exec sleep 60"), 7);
    try {
      broker.awaitReady(60_000);

      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(Thread::isDaemon)
          .extracting(Thread::getName)
          .contains("broker-7-output");
    } finally {
      broker.kill();
    }
  }

  @Test
  void noBrokerIsStartedDuringShutdown() throws Exception {
    BrokerProcesses processes = processes("exec sleep 60");
    BrokerProcess first = start(processes, 1);
    try {
      assertThat(processes.beginShutdown()).containsExactly(first);

      assertThatThrownBy(() -> start(processes, 2)).isInstanceOf(CommandException.class);
      assertThat(directory.resolve("node-2")).doesNotExist();
      assertThat(processes.beginShutdown()).containsExactly(first);
    } finally {
      first.kill();
    }
  }
}
