package io.dure.acceptance.chain;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Child;
import io.dure.acceptance.Findings;
import io.dure.acceptance.Look;
import io.dure.acceptance.Stage;
import java.time.Duration;
import java.util.List;

/**
 * Consume, transform, produce and commit in one transaction, by several processes. Two are frozen
 * and wake up as zombies, one whose transactional id another took and one whom only the group put
 * out; one is killed; and every broker is killed in turn.
 */
public final class ChainLook implements Look {
  private static final int INPUTS = 20_000;

  /** How long a killed broker stays away: what happens without it is to be seen. */
  private static final long AWAY_MS = 2_000;

  private static final Duration AT_MOST = Duration.ofSeconds(150);

  @Override
  public String name() {
    return "chain";
  }

  @Override
  public String about() {
    return "consume, transform, produce in one transaction: two zombies, a process and brokers killed -9";
  }

  @Override
  public void run(Stage stage) throws Exception {
    new Run(stage).all();
  }

  private static final class Run {
    private final Findings findings;
    private final Brokers brokers;
    private final ExactlyOnceLoad load;

    Run(Stage stage) throws Exception {
      this.findings = stage.findings();
      this.brokers = stage.brokers();
      this.load = new ExactlyOnceLoad(stage, brokers, INPUTS);
    }

    void all() throws Exception {
      Child a = processor("a", "tx-a");
      Child b = processor("b", "tx-b");
      load.awaitRuns("a", AT_MOST);
      load.awaitRuns("b", AT_MOST);

      findings.progress("a is frozen, another takes its transactional id");
      a.freeze();
      Child a2 = processor("a2", "tx-a");
      load.awaitRuns("a2", AT_MOST);
      killAndRestart(1);
      findings.progress("b is frozen, another comes into the group");
      b.freeze();
      processor("c", "tx-c");
      load.awaitRuns("c", AT_MOST);
      killAndRestart(2);
      findings.progress("both zombies wake");
      a.wake();
      b.wake();
      findings.progress("kill -9 of a2, and another with its transactional id");
      a2.kill();
      processor("a3", "tx-a");
      load.awaitRuns("a3", AT_MOST);
      killAndRestart(3);

      load.check(AT_MOST);
      List<String> ended = load.said().stream().filter(s -> s.contains(": ended ")).toList();
      findings.claim(
          ended.stream().anyMatch(s -> s.startsWith("a: ")),
          "the zombie whose transactional id is another's was told so",
          ended.toString());
      findings.summary("%,d inputs, each seen downstream once", INPUTS);
    }

    private Child processor(String name, String transactionalId) throws Exception {
      return load.processor(name, transactionalId, "classic");
    }

    private void killAndRestart(int node) throws Exception {
      findings.progress("kill -9 of broker %d", node);
      brokers.kill(node);
      Thread.sleep(AWAY_MS);
      brokers.restart(node);
      brokers.awaitInStep(AT_MOST);
    }
  }
}
