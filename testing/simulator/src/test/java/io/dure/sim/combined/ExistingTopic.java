package io.dure.sim.combined;

import io.dure.base.Modified;
import io.dure.base.TopicId;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.model.RestoreOptions;
import io.dure.security.ResourceType;
import io.dure.sim.Violation;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A topic that a cluster has before a restore, which must change neither its records, its settings
 * nor its permissions.
 */
final class ExistingTopic {
  private static final Partition LEDGER = new Partition("ledger", 0);
  private static final long MAX_AGE_MS = 6 * 86_400_000L;

  static final RestoreOptions EXCLUDED =
      Modified.of(RestoreOptions.CLUSTER)
          .with(RestoreOptions::excluded, List.of(LEDGER.topic()))
          .get();

  private final Run run;
  private final Site site;
  private final List<Object> before;

  /** Creates the topic, with a record that is within the default retention. */
  ExistingTopic(Run run, Site site) {
    this.run = run;
    this.site = site;
    new Operator(run, site).create(LEDGER.topic(), 1, Map.of());
    long timeMs = run.wallMs() - run.rng().between(0, MAX_AGE_MS);
    run.retry(
        "the ledger is written",
        () ->
            new Client(site.brokers)
                .produce(
                    LEDGER.topic(),
                    site.idOf(LEDGER),
                    Client.add(new BatchBuilder(), "k", Optional.of("v"), timeMs),
                    Optional.empty()));
    before = state();
  }

  private List<Object> state() {
    ClusterImage image = site.clientImage();
    Map<String, String> defaults = new TreeMap<>(image.configs().ofAllBrokers());
    defaults.keySet().retainAll(Settings.TOPIC_DEFAULTS.stream().map(Setting::key).toList());
    return List.of(
        image.topic(LEDGER.topic()).map(TopicImage::configs),
        defaults,
        image.acls().hasAclFor(ResourceType.TOPIC, LEDGER.topic()),
        image.quotas().isEmpty(),
        site.localStart(LEDGER));
  }

  /** Checks the topic after the restore, and deletes it. */
  void finish() {
    List<Object> after = state();
    Violation.require(
        after.equals(before),
        "a restore changes nothing that exists",
        () -> after + " instead of " + before);
    TopicId id = site.idOf(LEDGER).topic();
    site.cluster.delete(id);
    site.ensure(
        new Command.DeleteTopics(List.of(new Command.TopicRef.ById(id))),
        it -> it.topic(id).isEmpty());
    run.coverage().count(Coverage.Case.RESTORES_BESIDE_A_TOPIC);
  }
}
