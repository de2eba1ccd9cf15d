package io.dure.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.FeatureRange;
import io.dure.config.Feature;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the feature level that finalizes an upgrade. */
class DureVersionTest {
  private static final String FEATURE = "dure.version";
  private static final List<Feature> EARLIER =
      List.of(Feature.STORAGE_VERSION, Feature.RESTORE_VERSION, Feature.SHARE_VERSION);

  private final TestCluster cluster = TestCluster.of(3);

  /** Sets the levels of a cluster that was created by release e4e672d3. */
  private void upgraded() {
    Stream.concat(EARLIER.stream(), Stream.of(Feature.DURE_VERSION))
        .forEach(it -> cluster.configure(new MetadataRecord.FeatureLevelSet(it.featureName(), 0)));
  }

  private static Command.FeatureUpdate to(String feature, int level) {
    return new Command.FeatureUpdate(feature, level, true);
  }

  private CommandResult.Result update(Command.FeatureUpdate... updates) {
    CommandResult result = cluster.execute(new Command.UpdateFeatures(List.of(updates), false));
    return ((CommandResult.FeaturesUpdated) result).features().getFirst();
  }

  private CommandResult.Result set(String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    CommandResult result =
        cluster.execute(
            new Command.AlterConfigs(
                List.of(new Command.Alteration(target, false, List.of(change))), false));
    return ((CommandResult.ConfigsAltered) result).resources().getFirst();
  }

  private List<Integer> earlierLevels() {
    return EARLIER.stream().map(cluster.image::level).toList();
  }

  @Test
  void newClusterStartsAtHighestLevelWhichCannotBeLowered() {
    assertThat(cluster.image.level(Feature.DURE_VERSION)).isEqualTo(Feature.DURE_VERSION.max());
    assertThat(update(to(FEATURE, 0)).toString()).contains("cannot be downgraded");
  }

  @Test
  void newSettingIsRejectedUntilOperatorRaisesLevel() {
    upgraded();

    for (String key :
        List.of("max.connections.per.ip", "listener.name.a.max.connection.creation.rate")) {
      assertThat(set(key, "5").toString())
          .contains(WireError.INVALID_CONFIG.name(), "upgrade finalize");
    }
    assertThat(cluster.image.level(Feature.DURE_VERSION)).isZero();

    assertThat(update(to(FEATURE, 1))).isEqualTo(CommandResult.Result.DONE);
    assertThat(set("max.connections.per.ip", "5")).isEqualTo(CommandResult.Result.DONE);
  }

  @Test
  void oneCommandAlsoRaisesTheEarlierFeatures() {
    upgraded();

    update(to(FEATURE, 2));

    assertThat(cluster.image.level(Feature.DURE_VERSION)).isEqualTo(2);
    assertThat(earlierLevels()).containsExactly(1, 1, 2);
  }

  @Test
  void secondLevelWaitsForAllBrokersAndKeepsTheOtherFeatures() {
    upgraded();
    update(to(FEATURE, 1), to("share.version", 0));
    List<FeatureRange> previous = new ArrayList<>(TestCluster.featuresWithout(FEATURE));
    previous.add(new FeatureRange(FEATURE, 0, 1));
    cluster.registerAs(4, new UUID(4, 4), previous);
    assertThat(update(to(FEATURE, 2)).toString()).contains("Broker 4", "versions 0-1");

    cluster.disconnect(4);
    cluster.registerAs(4, new UUID(4, 5));

    assertThat(update(to(FEATURE, 2))).isEqualTo(CommandResult.Result.DONE);
    assertThat(FeatureLevel.RELEASE_0_3.isReached(cluster.image)).isTrue();
    assertThat(earlierLevels()).containsExactly(1, 1, 0);
  }

  @Test
  void requestedLevelTakesPrecedenceAndRepeatedCommandChangesNothing() {
    upgraded();

    update(to(FEATURE, 1), to("share.version", 0));
    update(to(FEATURE, 1));

    assertThat(earlierLevels()).containsExactly(1, 1, 0);
  }

  @Test
  void brokerOfPreviousReleasePreventsEveryChange() {
    upgraded();
    cluster.registerAs(4, new UUID(4, 4), TestCluster.featuresWithout(FEATURE));

    assertThat(update(to(FEATURE, 1)).toString()).contains("Broker 4", "does not support");
    assertThat(earlierLevels()).containsExactly(0, 0, 0);
  }

  @Test
  void noFurtherFeatureIsSpecificToDure() {
    assertThat(Stream.of(Feature.values()).map(Feature::featureName))
        .filteredOn(name -> name.startsWith("dure."))
        .as("give a new format a level of dure.version")
        .containsExactly(
            "dure.security.version",
            "dure.durability.version",
            "dure.storage.version",
            "dure.restore.version",
            "dure.mirror.version",
            FEATURE);
  }

  @Test
  void everySettingThatTheClusterStoresHasALevelUnlessEveryReleaseKnowsIt() throws IOException {
    List<String> ungated = Files.readAllLines(Path.of("src/test/resources/ungated-settings.txt"));

    assertThat(Settings.ALL)
        .filteredOn(it -> it.scope() != Scope.NODE && it.gate().isEmpty())
        .extracting(Setting::key)
        .as("a new setting requires a level of dure.version")
        .isSubsetOf(ungated);
  }

  @Test
  void everyDeclaredLevelExists() {
    assertThat(Settings.ALL)
        .filteredOn(it -> it.gate().isPresent())
        .allSatisfy(it -> {
          String value = it.key().equals("durability") ? "replicated" : "true";
          assertThat(FeatureLevel.ofSetting(it.key(), Optional.of(value)))
              .isNotEqualTo(FeatureLevel.BASE);
          assertThat(FeatureLevel.ofSetting(it.key(), Optional.empty()))
              .isEqualTo(FeatureLevel.BASE);
        });
  }
}
