package io.dure.it.mirror;

import static io.dure.it.fixture.MirrorPair.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.MirrorPair;
import io.dure.rpc.MirrorState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the procedures of the manual's pages on mirrors with broker processes. */
@Tag("soak")
class MirrorOperationsIT {
  @TempDir Path directory;

  private MirrorPair pair;
  private MirrorPair.Side source;
  private MirrorPair.Side target;

  @BeforeEach
  void mirrorTwoRecords() throws Exception {
    pair = new MirrorPair(directory);
    source = pair.source;
    target = pair.target;
    source.createOrders();
    source.write("a", "b");
    pair.mirror(2);
  }

  @AfterEach
  void stopBrokers() {
    pair.close();
  }

  @Test
  void failoverAbortsOpenTransactionAndMirrorInOtherDirectionLeadsBack() throws Exception {
    source.begin("shop", "open").close(Duration.ZERO);
    target.awaitMirror(MirrorState.IN_SYNC, 3);
    source.broker().kill();
    target.awaitMirror(MirrorState.WAITING, 3);
    assertThat(target.ok("mirror status")).contains("lag unknown");
    assertThat(failure(target.run("mirror failover old")))
        .contains("add --yes")
        .doesNotContain("still reachable");

    assertThat(target.ok("mirror failover old --yes"))
        .contains("failed over topic orders", "Aborted 1 open transaction", "from offset 2");
    assertThat(target.ok("mirror failover old -o json")).contains("\"abortedTransactions\":1");
    assertThat(failure(target.run("mirror promote old --yes")))
        .contains("a failover, not a promotion");
    assertThat(target.write("c")).isEqualTo(4);
    target.ok("group reset billing --create --topic orders --to 1");

    source.broker().restart();
    source.broker().awaitReady();
    target.ok("mirror delete old");
    source.ok("topic delete orders");
    source.ok("mirror create back --from " + target.address());
    source.awaitMirror(MirrorState.IN_SYNC, 5);
    source.ok("mirror verify back");
    source.ok("mirror promote back --yes");
    source.ok("mirror delete back");
    try (var producer = source.begin("shop", "d")) {
      producer.commitTransaction();
    }
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(source.read("billing")).containsExactly("1=b", "4=c", "5=d"));
  }

  @Test
  void stoppedPartitionResumesOnlyWithItsRemedy() throws Exception {
    target.ok("mirror alter old --stop-on-deleted");
    target.ok("mirror pause old");
    target.awaitMirror(MirrorState.PAUSED, 2);
    source.write("deleted", "deleted", "kept");
    source.ok("topic truncate orders --to 4 --yes");
    target.ok("mirror resume old");
    target.awaitMirror(MirrorState.STOPPED, 2);
    assertThat(target.ok("mirror status old")).contains("offsets 2 to 3", "--skip-deleted");

    target.ok("mirror resume old --skip-deleted");
    target.awaitMirror(MirrorState.IN_SYNC, 5);
    assertThat(target.read("any")).containsExactly("4=kept");

    source.ok("topic delete orders");
    source.createOrders();
    source.write("other");
    target.awaitMirror(MirrorState.STOPPED, 5);
    assertThat(failure(target.run("mirror resume old --recopy"))).contains("add --yes");
    assertThat(target.read("any")).containsExactly("4=kept");

    target.ok("mirror resume old --recopy --yes");
    target.awaitMirror(MirrorState.IN_SYNC, 1);
    assertThat(target.read("any")).containsExactly("0=other");
  }

  @Test
  void blockedPromotionOutlastsItsCommandAndTheBroker() throws Exception {
    try (var producer = source.begin("shop", "c")) {
      Result blocked = target.run("mirror promote old --yes --timeout 8s");
      assertThat(failure(blocked)).contains("continues in the cluster", "--cancel");
      assertThat(blocked.out()).containsPattern("waiting: .*transaction");
      assertThat(target.ok("mirror promote old --cancel")).contains("topic orders");
      target.awaitMirror(MirrorState.IN_SYNC, 3);

      failure(target.run("mirror promote old --yes --timeout 2s"));
      target.broker().kill();
      target.broker().restart();
      target.broker().awaitReady();
      producer.commitTransaction();
    }
    target.ok("mirror promote old");
    assertThat(target.ok("mirror promote old")).contains("already promoted");
    assertThat(target.read("any")).containsExactly("0=a", "1=b", "2=c");

    source.write("late");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(target.ok("mirror status old"))
                .contains("WARNING", "orders-0: offsets 4 to 4"));
  }

  @Test
  void commandsExplainWhyTopicIsReadOnly() throws Exception {
    for (String line :
        List.of(
            "produce orders -m x",
            "topic delete orders",
            "topic delete orders --purge",
            "topic add-partitions orders --to 2",
            "topic truncate orders --yes",
            "mirror delete old")) {
      assertThat(failure(target.run(line))).as(line).contains("read-only", "old");
    }
    assertThat(target.run("config set topic orders retention.ms=7d").errors())
        .contains("mirror old copies topic orders, and will overwrite retention.ms");
    assertThat(target.run("config set topic orders durability=flushed").errors()).isEmpty();
    assertThat(source.run("config set topic orders retention.ms=7d").errors()).isEmpty();

    assertThat(target.ok("mirror delete old --erase-topics --yes")).contains("erased topic orders");
    assertThat(source.read("any")).containsExactly("0=a", "1=b");
  }

  private static String failure(Result result) {
    assertThat(result.status()).as(result.out() + result.errors()).isEqualTo(1);
    return result.errors();
  }
}
