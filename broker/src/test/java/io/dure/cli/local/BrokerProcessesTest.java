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

/** The processes of {@code dure up} and {@code dure demo}; a script stands for the broker. */
class BrokerProcessesTest {
  @TempDir Path folder;

  private BrokerProcesses processes(String script) throws Exception {
    Path launcher = folder.resolve("dure");
    Files.writeString(launcher, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    return new BrokerProcesses(() -> launcher);
  }

  private BrokerProcess start(BrokerProcesses processes, int node) {
    var plan =
        new BrokerProcess.Plan(
            node, "127.0.0.1:1", folder.resolve("node-" + node), List.of(), "off");
    return processes.start(plan, folder.resolve("node-" + node + ".log"));
  }

  @Test
  void aBrokerThatEndsEarlyIsToldWithItsLastWordsOnly() throws Exception {
    BrokerProcess broker = start(processes("echo the disk is full >&2"), 1);

    assertThatThrownBy(() -> broker.awaitReady(60_000))
        .isInstanceOf(CommandException.class)
        .hasMessageStartingWith("broker 1 ended before it was ready; its log (")
        .hasMessageEndingWith("the disk is full")
        .hasMessageNotContaining("CommandException");
  }

  @Test
  void theCommandThatStartsABrokerAgainWorksInAnyFolder() throws Exception {
    Path here = Path.of("").toAbsolutePath();
    Path data = folder.resolve("node-1");
    var plan = new BrokerProcess.Plan(1, "127.0.0.1:1", here.relativize(data), List.of(), "off");
    BrokerProcess broker = processes("exit 0").start(plan, folder.resolve("node-1.log"));

    assertThat(broker.awaitEnd(60_000)).isTrue();
    assertThat(broker.command()).contains(" --data /").doesNotContain(" --data ..");
  }

  @Test
  void onceTheyAreBeingEndedNoneIsStarted() throws Exception {
    BrokerProcesses processes = processes("exec sleep 60");
    BrokerProcess first = start(processes, 1);
    try {
      assertThat(processes.end()).containsExactly(first);

      assertThatThrownBy(() -> start(processes, 2)).isInstanceOf(CommandException.class);
      assertThat(folder.resolve("node-2")).doesNotExist();
      assertThat(processes.end()).containsExactly(first);
    } finally {
      first.kill();
    }
  }
}
