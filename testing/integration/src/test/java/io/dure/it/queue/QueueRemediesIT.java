package io.dure.it.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.ShareQueue;
import io.dure.text.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds and changes single records of queues with the command line, on three brokers. */
@Tag("soak")
class QueueRemediesIT {
  private String function = "";

  @Test
  void operatorRepairsMistakenDelays(@TempDir Path directory) throws Exception {
    try (var cluster = ClusterFork.start(3, directory);
        var queue = new ShareQueue(cluster.bootstrap(), "later")) {
      function =
          "dure() { %s \"$@\" -b %s --timeout 40s; }; "
              .formatted(ShellWord.join(Launcher.command()), cluster.bootstrap());
      runTheManual();
      repairDeliveryTimesWithoutWorkers(queue);
    }
  }

  private void runTheManual() throws Exception {
    String page = Files.readString(Repository.file("docs/develop/queues.md"));
    String block =
        page.split("## Retry, skip or reject one record", 2)[1].split("```(sh)?\n", 3)[1];
    var output = new StringBuilder();
    for (String line : block.lines().toList()) {
      output.append(ok(line.replace("./dure", "dure")));
    }

    assertThat(output.toString())
        .containsPattern("0 +ann .* 1 +waits for a retry until .*; blocks its key")
        .containsPattern("1 +ann .* 0 +behind offset 0 of its key")
        .endsWith("first\nsecond\n");
    assertThat(sh("dure queue retry ledger --topic later --partition 0 --offset 0").errors())
        .contains("does not consume");
  }

  private void repairDeliveryTimesWithoutWorkers(ShareQueue queue) throws Exception {
    queue.create("share.deliver.later.enable=true");
    ok("dure queue create later --topic later");
    for (String value : new String[] {"skipped", "rejected", "retried"}) {
      queue.sendForLater(value, System.currentTimeMillis() + 86_400_000);
    }
    String at = " later --topic later --partition 0 --offset ";

    assertThat(ok("dure queue describe later -o json")).contains("\"oldestWaitingMs\":0");
    assertThat(ok("dure queue pending later -o json")).contains("\"reason\":\"DELIVERY_TIME\"");
    assertThat(sh("dure queue skip" + at + 0).errors()).contains("add --yes");
    ok("dure queue skip" + at + "0 --yes");
    ok("dure queue reject" + at + 1);
    ok("dure queue retry" + at + 2);

    assertThat(ok("dure queue describe later -o json"))
        .containsPattern("\"oldestWaitingMs\":[1-9]");
    assertThat(queue.awaitDeadLetter("rejected")).isNotNull();
    assertThat(ShareQueue.accept(queue.consumer(), 1)).hasToString("[retried#1]");
    queue.awaitCompleted(3);
  }

  private String ok(String line) throws Exception {
    Result result = sh(line);
    assertThat(result.status()).as("%s: %s", line, result.errors()).isZero();
    return result.out();
  }

  private Result sh(String line) throws Exception {
    Process process = new ProcessBuilder("/bin/sh", "-c", function + line).start();
    process.getOutputStream().close();
    return DureProcess.awaitResult(process, line, 90);
  }
}
