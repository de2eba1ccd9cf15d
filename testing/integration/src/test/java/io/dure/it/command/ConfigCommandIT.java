package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code dure config} as a process against a broker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class ConfigCommandIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) throws Exception {
    cluster = ClusterFork.start(1, directory);
    dure("topic", "create", "orders");
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private DureProcess.Result dure(String... args) throws Exception {
    return DureProcess.run(cluster.bootstrap(), "", args);
  }

  @Test
  void listShowsDefaultAndDescriptionOfEverySetting() throws Exception {
    String all = dure("config", "list").out();

    assertThat(all)
        .contains("topic settings", "broker settings", "group settings")
        .contains("client-metrics settings")
        .containsPattern("cleanup.policy +delete +dynamic +\\S+")
        .containsPattern("listeners +\\S* +read-only +The addresses for clients")
        .containsPattern(
            "interval.ms +300000 \\(5m\\) +dynamic +The interval at which clients push");
    assertThat(dure("config", "list", "group", "-o", "json").out())
        .startsWith("{\"group\":[{\"key\":\"consumer.assignment.interval.ms\",\"default\":\"");
  }

  @Test
  void overrideIsEffectiveUntilUnset() throws Exception {
    DureProcess.Result set =
        dure(
            "config",
            "set",
            "topic",
            "orders",
            "retention.ms=60000",
            "cleanup.policy=compact,delete");
    assertThat(set.out().strip())
        .isEqualTo("set for topic orders: retention.ms=60000 cleanup.policy=compact,delete");
    assertThat(dure("config", "describe", "topic", "orders", "--set-only").out())
        .containsPattern("retention.ms +60000 \\(1m\\) +this topic +604800000 \\(7d\\)")
        .containsPattern("cleanup.policy +compact,delete +this topic +delete");

    assertThat(
            dure("config", "unset", "topic", "orders", "retention.ms", "cleanup.policy").status())
        .isZero();

    assertThat(dure("config", "describe", "topic", "orders", "--set-only").out())
        .doesNotContain("this topic");
  }

  @Test
  void brokerGroupAndSubscriptionSettingsCanBeOverridden() throws Exception {
    assertThat(dure("config", "set", "broker", "all", "log.retention.ms=7000").errors()).isEmpty();
    assertThat(dure("config", "set", "broker", "1", "log.retention.ms=8s").errors()).isEmpty();
    assertThat(dure("config", "set", "group", "g", "consumer.session.timeout.ms=50000").errors())
        .isEmpty();
    assertThat(dure("config", "set", "client-metrics", "m", "metrics=a.,b.").errors()).isEmpty();

    assertThat(dure("config", "describe", "broker", "1", "--set-only").out())
        .containsPattern("log.retention.ms +8000 \\(8s\\) +this broker +7000");
    assertThat(dure("config", "describe", "broker", "all").out())
        .containsPattern("log.retention.ms +7000 \\(7s\\) +all brokers");
    assertThat(dure("config", "describe", "group", "g", "-o", "json").out())
        .contains("\"value\":\"50000\",\"source\":\"DYNAMIC_GROUP_CONFIG\"");
    assertThat(dure("config", "describe", "client-metrics", "m").out())
        .containsPattern("metrics +a.,b. +this subscription");
    dure("config", "unset", "broker", "all", "log.retention.ms");
    dure("config", "unset", "broker", "1", "log.retention.ms");
  }

  @Test
  void invalidArgumentsAreReportedWithHints() throws Exception {
    assertThat(dure("config", "set", "topic", "nosuch", "retention.ms=1").errors())
        .contains("no such topic: nosuch", "./dure topic list");
    assertThat(dure("config", "set", "topic", "orders", "retention=1").errors())
        .contains("unknown topic setting retention (did you mean ", "retention.bytes")
        .contains("./dure config list topic");
    assertThat(dure("config", "set", "topic", "orders", "retention.ms=soon").errors())
        .contains("Expected an integer", "No changes were made");
    assertThat(dure("config", "set", "broker", "1", "node.id=5").errors())
        .contains("Cannot update these configs dynamically", "restart the broker");
    assertThat(dure("config", "set", "topic", "orders", "retention.ms").errors())
        .contains("expected KEY=VALUE, but got retention.ms");
    assertThat(dure("config", "describe", "broker", "x").errors())
        .contains("expected a broker ID or 'all'");
    assertThat(dure("config", "describe", "user", "x").errors())
        .contains(
            "invalid resource type 'user'; valid types: topic, broker, group, client-metrics");
    assertThat(dure("config", "set", "broker", "7", "log.retention.ms=1").errors())
        .contains("broker 7 is not running; running brokers: 1");
  }
}
