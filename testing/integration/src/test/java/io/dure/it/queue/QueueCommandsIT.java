package io.dure.it.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.Launcher;
import io.dure.text.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the manual's page on queues, and their failures, against a broker. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueueCommandsIT {
  private static final Pattern SHELL_BLOCK = Pattern.compile("(?ms)^```sh\\n(.*?)^```");

  private ClusterFork cluster;
  private Path directory;

  @BeforeAll
  void startOneBroker(@TempDir Path temporary) throws Exception {
    directory = temporary;
    cluster = ClusterFork.start(1, directory, "group.share.min.record.lock.duration.ms=1000");
    String command = ShellWord.join(Launcher.command());
    Path launcher = directory.resolve("dure");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec %s \"$@\" -b %s --timeout 25s\n".formatted(command, cluster.bootstrap()));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @Test
  void everyCommandOfTheManualSucceeds() throws Exception {
    String page = Files.readString(Repository.file("docs/develop/queues.md"));
    var output = new StringBuilder();
    for (String line :
        SHELL_BLOCK.matcher(page).results().flatMap(block -> block.group(1).lines()).toList()) {
      output.append(ok(line));
    }

    assertThat(output.toString())
        .contains(" ordered s", "__dlq.errors.group", "deleted billing")
        .containsPattern("orders +\\d +0 +4 +- +poison")
        .contains("\"lag\":");
  }

  @Test
  void workerStartsAtTheBeginningAndTakesOnlyMaxRecords() throws Exception {
    ok("seq 5 | ./dure produce early --create -k a");

    assertThat(ok("./dure consume early --queue first --max 2")).isEqualTo("1\n2\n");
    assertThat(ok("./dure consume early --queue first | head -1")).isEqualTo("3\n");
    // A client can fetch one record ahead. Workers that took all records would cause a count of 3.
    assertThat(
            ok("./dure consume early --queue first -e --exec 'echo $(cat)/$DURE_DELIVERY_COUNT'"))
        .matches("4/[12]\n5/[12]\n");
    assertThat(ok("./dure consume early --queue late --new --to-end")).isEmpty();
    assertThat(ok("./dure topic describe early")).contains("queue first  lag 0");
    assertThat(sh("./dure group describe first").errors()).contains("queue describe first");
  }

  @Test
  void sigtermLetsACommandFinishThatOutlastsItsLock() throws Exception {
    ok("seq 2 | ./dure produce slow --create -k a");
    ok("./dure config set group patient share.record.lock.duration.ms=3s");

    Result stopped = sh("./dure consume slow --queue patient --exec 'kill $PPID; sleep 5; cat'");

    assertThat(stopped.out()).isEqualTo("1");
    assertThat(ok("./dure consume slow --queue patient --to-end")).isEqualTo("2\n");
  }

  @Test
  void redriveSkipsDeletedRecordsAndIsNotRepeated() throws Exception {
    ok("./dure topic create bad -p 1 && seq 3 | ./dure produce bad");
    ok("./dure queue create strict --topic bad");
    ok("./dure consume bad --queue strict --to-end --exec 'exit 65'");
    ok("./dure topic truncate bad --to 1 --yes");

    assertThat(sh("./dure queue redrive strict --all").errors()).contains("add --yes");
    Result partial = sh("./dure queue redrive strict --all --yes");

    assertThat(partial.status()).isEqualTo(1);
    assertThat(partial.errors()).contains("1 record not redriven");
    assertThat(ok("./dure consume bad --queue strict --to-end")).isEqualTo("2\n3\n");
    assertThat(ok("./dure queue redrive strict --all --yes"))
        .contains("redrove 0 records", "skipped 3 dead letters");
    assertThat(sh("./dure queue redrive strict --last 1 --again --yes").out())
        .contains("redrove 0 records");
  }

  private String ok(String line) throws Exception {
    Result result = sh(line);
    assertThat(result.status()).as("%s: %s", line, result.errors()).isZero();
    return result.out();
  }

  private Result sh(String line) throws Exception {
    Process process =
        new ProcessBuilder("/bin/sh", "-c", line).directory(directory.toFile()).start();
    process.getOutputStream().close();
    return DureProcess.awaitResult(process, line, 90);
  }
}
