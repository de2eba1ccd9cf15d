package io.dure.controller.config;

import io.dure.base.FeatureRange;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.Feature;
import io.dure.metadata.FeatureMismatch;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Changes the levels of features, either all that a request names or none, with the error messages
 * of Apache Kafka's controller.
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
      Optional<String> refusal = refusal(update);
      results.add(
          refusal
              .map(text -> CommandResult.Result.refused(WireError.INVALID_UPDATE_VERSION, text))
              .orElse(CommandResult.Result.DONE));
      if (refusal.isEmpty() && update.level() != level(update.feature())) {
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

  private Optional<String> refusal(Command.FeatureUpdate update) {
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
    if (update.level() < level(update.feature()) && !feature.get().mayFall()) {
      return Optional.of(
          start
              + ". This level is never lowered, as the brokers have stored data that releases"
              + " without it cannot read.");
    }
    Optional<String> broker = whoCannot(update);
    if (broker.isPresent()) {
      return Optional.of(start + ". " + broker.get());
    }
    if (update.level() < level(update.feature()) && !update.mayFall()) {
      return Optional.of(
          start
              + ". Can't downgrade the version of this feature without setting the upgrade type to"
              + " either safe or unsafe downgrade.");
    }
    return Optional.empty();
  }

  /**
   * The first broker that does not support the level. Dead brokers count, too, as they would be
   * refused when they return. A broker that registered before brokers listed their features is
   * checked when it returns.
   */
  private Optional<String> whoCannot(Command.FeatureUpdate update) {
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
