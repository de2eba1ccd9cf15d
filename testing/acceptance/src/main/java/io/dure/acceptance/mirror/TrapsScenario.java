package io.dure.acceptance.mirror;

import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.util.List;

/** The conditions in which a mirror of Apache Kafka could lose or hide records. */
public final class TrapsScenario implements Scenario {
  /** The first case needs new clusters, and the last ones change the clusters. */
  private static final List<Case> CASES =
      List.of(
          new Case("producer-ids", SwitchCases::producerIds),
          new Case("batches", CopyCases::batches),
          new Case("settings", CopyCases::settings),
          new Case("gaps", CompactionCases::gaps),
          new Case("marker", CompactionCases::missedMarker),
          new Case("tombstone", CompactionCases::missedTombstone),
          new Case("policy", CompactionCases::changedPolicy),
          new Case("overtaken", RetentionCases::overtaken),
          new Case("expiring", RetentionCases::expiring),
          new Case("purged", RetentionCases::purged),
          new Case("deleted", LossCases::deleted),
          new Case("recreated", LossCases::recreated),
          new Case("blockers", SwitchCases::blockers),
          new Case("failover", SwitchCases::failover),
          new Case("ahead", DifferenceCases::groupAhead),
          new Case("pending", DifferenceCases::pendingOffset),
          new Case("different", DifferenceCases::failedVerification),
          new Case("late", DifferenceCases::lateWrite),
          new Case("taken", DifferenceCases::takenName),
          new Case("queue-backlog", QueueCases::backlog),
          new Case("queue-drained", QueueCases::drained),
          new Case("queue-failover", QueueCases::failover),
          new Case("rates", CopyCases::rates),
          new Case("quota", LimitCases::quota),
          new Case("huge", LimitCases::hugeBatch),
          new Case("end-gap", CompactionCases::gapAtEnd),
          new Case("snapshot", LossCases::restoredSnapshot),
          new Case("power", LossCases::powerFailure),
          new Case("elections", ElectionCases::all),
          new Case("replaced", LossCases::otherCluster),
          new Case("security", SecurityCase::run));

  @Override
  public String name() {
    return "mirror-traps";
  }

  @Override
  public String description() {
    return "a mirror of Apache Kafka with compaction, truncation, open transactions, quotas and ACLs";
  }

  @Override
  public List<String> cases() {
    return Case.names(CASES);
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    List<Case> cases = Case.selected(CASES, context);
    var kafka = new Kafka(context, Kafka.currentVersion(), 1);
    kafka.configure(CopyCases.SOURCE_DEFAULTS);
    kafka.startAll();
    Clusters clusters = Clusters.of(context, kafka, context.singleBroker("dure"));
    for (Case one : cases) {
      one.run(clusters);
    }
    context.checks().summary("%d cases with Kafka %s", cases.size(), kafka.version());
  }
}
