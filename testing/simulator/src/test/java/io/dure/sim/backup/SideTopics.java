package io.dure.sim.backup;

import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.TopicImage;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates, fills, expands, excludes, deletes and purges topics that the applications do not use,
 * and requests points.
 */
final class SideTopics {
  private static final String PREFIX = "side";
  private static final Map<String, String> LIMITED = Map.of("retention.bytes", "800");
  private static final Map<String, String> TIERED =
      Map.of(
          "retention.bytes", "800", "remote.storage.enable", "true", "local.retention.bytes", "1");

  private final Deployment site;
  private final SimRng rng;
  private final boolean isUneven;
  private boolean isStopped;

  SideTopics(Deployment site) {
    this.site = site;
    this.rng = site.rng.split();
    this.isUneven = rng.below(2) == 0;
  }

  void start() {
    if (isStopped) {
      return;
    }
    site.sizes.checkStarts();
    String name = PREFIX + rng.below(2);
    Optional<TopicImage> topic = site.image().forClients().topic(name);
    if (topic.isEmpty() && rng.chance(200)) {
      site.requestTopic(name, 1, 3, rng.pick(List.of(BackupProfile.compacted(), LIMITED, TIERED)));
    } else if (topic.isPresent() && rng.chance(60)) {
      change(topic.get());
    } else {
      topic.ifPresent(this::produce);
    }
    site.scheduler.afterMs(rng.between(5, 70), this::start);
  }

  void stop() {
    isStopped = true;
  }

  private void produce(TopicImage topic) {
    var batch = new BatchBuilder();
    for (int left = rng.below(4); left >= 0; left--) {
      Optional<String> value =
          Optional.of(isUneven ? SizeLimits.unevenValue(rng) : "v".repeat(rng.below(90)))
              .filter(_ -> rng.below(3) > 0);
      Client.add(batch, "k" + rng.below(20), value, site.wallMs());
    }
    new Client(site.brokers)
        .produce(topic.name(), rng.pick(topic.partitions()).id(), batch, Optional.empty())
        .run(_ -> {}, _ -> {});
  }

  private void change(TopicImage topic) {
    switch (rng.below(7)) {
      case 0 -> site.cluster.delete(topic.id());
      case 1, 2 -> site.image().deletedTopics().forEach(site.cluster::purge);
      case 3 ->
          site.send(
              new Command.CreatePartitions(
                  List.of(new Command.Growth(topic.name(), 2, Optional.empty())), false));
      case 4 -> site.requestPoint(rng.below(3) == 0, false);
      default -> {
        boolean isExcluded = "false".equals(topic.configs().get("backup.enable"));
        var change = new Command.ConfigChange("backup.enable", Command.Change.SET, "" + isExcluded);
        var target = new Command.ConfigTarget.Topic(topic.name());
        site.send(
            new Command.AlterConfigs(
                List.of(new Command.Alteration(target, false, List.of(change))), false));
      }
    }
  }
}
