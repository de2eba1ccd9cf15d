package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the supervision of {@code dure up}, with a script in place of the broker. */
class BrokerSupervisorTest {
  private static final String SERVE = "echo ready console=off; exec sleep 600";

  @TempDir Path directory;
  private final List<String> printed = new ArrayList<>();
  private final PipedOutputStream keyboard = new PipedOutputStream();
  private EnterKey.Source source = EnterKey.Source.FOREGROUND_TERMINAL;
  private BrokerProcesses processes;

  /** Starts brokers that run the script, in which {@code $2} is the broker ID. */
  private BrokerSupervisor start(int count, String script) throws IOException {
    processes = new BrokerProcesses(List.of("/bin/sh", "-c", script, "dure"));
    var started = new ArrayList<BrokerProcess>();
    var data = new LocalData(directory);
    for (int node = 1; node <= count; node++) {
      var plan =
          new BrokerProcess.Plan(node, "127.0.0.1:1", data.directory(node), List.of(), "off");
      started.add(processes.start(plan, data.log(node)));
    }
    return new BrokerSupervisor(
        processes,
        started,
        new EnterKey(new PipedInputStream(keyboard), () -> source),
        new BrokerSupervisor.Output(printed::add, printed::add, printed::add));
  }

  private BrokerProcess broker(int node) {
    return processes.get(node).orElseThrow();
  }

  @AfterEach
  void killBrokers() throws InterruptedException {
    for (BrokerProcess broker : processes.beginShutdown()) {
      broker.kill();
    }
  }

  @Test
  void enterRestartsKilledBrokerAndShutdownIncludesIt() throws Exception {
    BrokerSupervisor supervisor = start(1, SERVE);
    supervisor.awaitStartup(() -> 0);
    BrokerProcess killed = broker(1);
    keyboard.write('\n');
    killed.kill();

    assertThat(supervisor.poll()).isTrue();
    assertThat(supervisor.poll()).isTrue();
    assertThat(broker(1)).as("a key pressed before the report is ignored").isSameAs(killed);
    assertThat(printed).endsWith("  press Enter to restart it");

    keyboard.write('\n');
    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(60))
        .until(() -> supervisor.poll() && printed.getLast().startsWith("broker 1 restarted"));
    assertThat(processes.beginShutdown()).singleElement().matches(BrokerProcess::alive);
  }

  @Test
  void backgroundJobIgnoresTerminalAndEndsWithLastBroker() throws Exception {
    source = EnterKey.Source.BACKGROUND_TERMINAL;
    BrokerSupervisor supervisor = start(2, SERVE);
    supervisor.awaitStartup(() -> 0);
    broker(1).kill();
    assertThat(supervisor.poll()).isTrue();
    assertThat(printed.getLast()).contains("run in another terminal");

    keyboard.write('\n');
    broker(2).kill();

    assertThat(supervisor.poll()).isFalse();
  }

  @Test
  void exitOfAnyBrokerFailsStartupWithoutWaitingForOthers() throws Exception {
    BrokerSupervisor supervisor =
        start(2, "[ $2 = 2 ] || exec sleep 600; echo invalid setting >&2");

    assertThatThrownBy(() -> supervisor.awaitStartup(() -> 0))
        .hasMessageStartingWith("broker 2 exited before it was ready")
        .hasMessageEndingWith("invalid setting");
  }

  @Test
  void slowStartupReportsProgressForTwoMinutes() throws Exception {
    BrokerSupervisor supervisor = start(2, "exec sleep 600");
    var clockMs = new AtomicLong();

    assertThatThrownBy(() -> supervisor.awaitStartup(() -> clockMs.getAndAdd(50_000)))
        .hasMessageStartingWith("broker 1 was not ready within 120 s");
    assertThat(printed).hasSize(2);
    assertThat(printed.getLast())
        .startsWith("waiting for brokers 1, 2 to start (100 s of at most 120 s)");
  }
}
