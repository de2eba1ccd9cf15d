package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.send;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.util.List;
import java.util.Map;

/** Mirrors older releases of Apache Kafka, which the scenario runs one after another. */
public final class VersionsScenario implements Scenario {
  private static final List<String> VERSIONS = List.of("2.8.2", "3.9.1");

  private static final List<Case> CASES =
      List.of(
          new Case("batches", CopyCases::batches),
          new Case("settings", CopyCases::settings),
          new Case("old-format", VersionsScenario::oldFormat),
          new Case("recreated", LossCases::recreated),
          new Case("blockers", SwitchCases::blockers),
          new Case("failover", SwitchCases::failover));

  @Override
  public String name() {
    return "mirror-versions";
  }

  @Override
  public String description() {
    return "mirrors of Apache Kafka "
        + String.join(" and ", VERSIONS)
        + ", with an old message format";
  }

  @Override
  public List<String> cases() {
    return Case.names(CASES);
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    List<Case> cases = Case.selected(CASES, context);
    for (String version : VERSIONS) {
      try (var kafka = new Kafka(context, version, 1);
          Brokers dure = context.singleBroker("dure-" + version)) {
        kafka.configure(CopyCases.SOURCE_DEFAULTS);
        kafka.startAll();
        Clusters clusters = Clusters.of(context, kafka, dure);
        for (Case one : cases) {
          one.run(clusters);
        }
        clusters.source().close();
        clusters.copy().close();
      }
    }
    context
        .checks()
        .summary("%d cases with Kafka %s", cases.size(), String.join(" and ", VERSIONS));
  }

  /** A log begins with messages in format 1. Kafka 3 and later cannot write that format. */
  private static void oldFormat(Clusters c) throws Exception {
    if (!c.kafka().version().startsWith("2.")) {
      return;
    }
    String topic = "format";
    Side source = c.source();
    source.create(topic, "message.format.version=0.10.2");
    try (var producer = source.producer(Map.of("enable.idempotence", false))) {
      for (int i = 0; i < 37; i++) {
        send(producer, topic, "k", "old");
      }
    }
    source.set(topic, "message.format.version", "2.8");
    source.write(topic, "new-37", "new-38");

    Mirror.Output check = c.named(topic).check("--from", source.bootstrap(), "--topics", topic);
    c.checks()
        .check(
            check.status() == 1 && check.json().path("findings").toString().contains("offset 37"),
            "check names the first offset in format 2",
            check.toString());
    Mirror mirror = c.mirror(topic, "--skip-check");
    c.checkStop(mirror, topic, "OLD_FORMAT", 0);
    source.deleteRecords(topic, 37);
    mirror.run("resume", "--skip-deleted");
    c.checkCopied("the records after the old messages are copied", topic);
    mirror.promote();
    LossCases.checkKept(c, topic, "new-37", "new-38");
    mirror.run("delete");
  }
}
