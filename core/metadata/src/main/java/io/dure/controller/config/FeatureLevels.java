package io.dure.controller.config;

import io.dure.base.FeatureRange;
import io.dure.config.Feature;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.FeatureMismatch;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Changes the requested feature levels atomically, with the error messages of Apache Kafka's
 * controller.
 */
public final class FeatureLevels {
  private final ControllerContext context;

  public FeatureLevels(ControllerContext context) {
    this.context = context;
  }

  public CommandResult.FeaturesUpdated update(Command.UpdateFeatures command) {
    List<CommandResult.Result> results = new ArrayList<>();
    List<MetadataRecord> records = new ArrayList<>();
    for (Command.FeatureUpdate update : command.updates()) {
      Optional<String> rejection = rejection(update);
      results.add(
          rejection
              .map(text -> CommandResult.Result.rejected(WireError.INVALID_UPDATE_VERSION, text))
              .orElse(CommandResult.Result.DONE));
      if (rejection.isEmpty() && update.level() != level(update.feature())) {
        records.add(new MetadataRecord.FeatureLevelSet(update.feature(), update.level()));
      }
    }
    if (results.stream().allMatch(CommandResult.Result::isDone) && !command.validateOnly()) {
      context.append(records);
    }
    return new CommandResult.FeaturesUpdated(results);
  }

  private int level(String feature) {
    return context.image().features().getOrDefault(feature, 0);
  }

  private Optional<String> rejection(Command.FeatureUpdate update) {
    String start = "Invalid update version " + update.level() + " for feature " + update.feature();
    Optional<Feature> feature = Feature.find(update.feature());
    if (feature.isEmpty()) {
      return Optional.of(
          update.level() == 0
              ? "%s. Feature %s not found.".formatted(start, update.feature())
              : "%s. Local controller %d does not support this feature."
                  .formatted(start, context.self().value()));
    }
    FeatureRange here = feature.get().range();
    if (!here.has(update.level())) {
      return Optional.of(
          "%s. Local controller %d only supports versions %d-%d"
              .formatted(start, context.self().value(), here.min(), here.max()));
    }
    if (update.level() < level(update.feature()) && !feature.get().isDowngradable()) {
      return Optional.of(
          start
              + ". This feature cannot be downgraded, because the brokers have stored data that"
              + " releases without it cannot read.");
    }
    Optional<String> broker = findUnsupportedBroker(update);
    if (broker.isPresent()) {
      return Optional.of(start + ". " + broker.get());
    }
    if (update.level() < level(update.feature()) && !update.allowDowngrade()) {
      return Optional.of(
          start
              + ". Can't downgrade the version of this feature without setting the upgrade type to"
              + " either safe or unsafe downgrade.");
    }
    return feature.get() == Feature.SHARE_VERSION || feature.get() == Feature.STREAMS_VERSION
        ? findSetting(feature.get(), update.level())
            .map(setting ->
                "%s. %s requires a higher level. Remove it first.".formatted(start, setting))
        : Optional.empty();
  }

  /** Describes the first stored setting that would have no effect at this level. */
  private Optional<String> findSetting(Feature feature, int level) {
    ClusterImage image = context.image();
    Stream<String> ofTopics =
        image.topics().stream()
            .flatMap(topic -> gated(topic.configs(), "topic " + topic.name(), feature, level));
    Stream<String> ofGroups =
        image.configs().names(ConfigResource.Kind.GROUP).stream()
            .flatMap(name ->
                gated(
                    image.configs().of(ConfigResource.group(name)),
                    "group " + name,
                    feature,
                    level));
    Stream<String> ofBrokers = gated(image.configs().ofAllBrokers(), "all brokers", feature, level);
    return Stream.concat(Stream.concat(ofGroups, ofTopics), ofBrokers).findFirst();
  }

  private static Stream<String> gated(
      Map<String, String> stored, String owner, Feature feature, int level) {
    return stored.entrySet().stream()
        .filter(each ->
            FeatureLevel.ofSetting(each.getKey(), Optional.of(each.getValue()))
                .exceeds(feature, level))
        .map(each -> "The setting %s of %s".formatted(each.getKey(), owner))
        .sorted();
  }

  /**
   * Describes the first broker that does not support the level. Offline brokers are included,
   * because they would be rejected when they return. A broker that registered before brokers
   * reported their features is checked when it returns.
   */
  private Optional<String> findUnsupportedBroker(Command.FeatureUpdate update) {
    for (BrokerImage broker : context.image().brokers()) {
      FeatureRange range = FeatureMismatch.range(broker.features(), update.feature());
      if (!broker.features().isEmpty() && !range.has(update.level())) {
        String what =
            range.max() == 0
                ? "does not support this feature."
                : "only supports versions %d-%d".formatted(range.min(), range.max());
        return Optional.of(
            "Broker %d at %s %s".formatted(broker.node().value(), broker.endpoint(), what));
      }
    }
    return Optional.empty();
  }
}
