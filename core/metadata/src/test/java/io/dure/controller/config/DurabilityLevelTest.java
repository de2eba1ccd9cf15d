package io.dure.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests when a cluster with brokers of different releases may acknowledge unflushed records. */
class DurabilityLevelTest {
  private static final String FEATURE = "dure.durability.version";
  private static final MetadataRecord REACHED = new MetadataRecord.FeatureLevelSet(FEATURE, 1);

  private TestCluster cluster = TestCluster.of(3);

  private void earlierReleaseJoins() {
    cluster.registerAs(4, new UUID(4, 4), TestCluster.featuresWithout(FEATURE));
  }

  private CommandResult.Result set(Command.ConfigTarget target) {
    CommandResult result =
        cluster.execute(
            new Command.AlterConfigs(
                List.of(
                    new Command.Alteration(
                        target,
                        false,
                        List.of(
                            new Command.ConfigChange(
                                "durability", Command.Change.SET, "replicated")))),
                false));
    return ((CommandResult.ConfigsAltered) result).resources().getFirst();
  }

  private CommandResult.Result create() {
    CommandResult result =
        cluster.execute(
            new Command.CreateTopics(
                List.of(
                    new Command.NewTopic(
                        cluster.freshId(),
                        "clicks",
                        1,
                        3,
                        List.of(),
                        Map.of("durability", Optional.of("replicated")),
                        false)),
                false));
    return ((CommandResult.TopicsCreated) result).topics().getFirst().result();
  }

  @Test
  void firstUseRaisesLevelAndRejectsEarlierReleases() {
    cluster.create("a", 1, 3);
    assertThat(cluster.log).doesNotContain(REACHED);

    assertThat(set(new Command.ConfigTarget.Topic("a"))).isEqualTo(CommandResult.Result.DONE);

    assertThat(cluster.log).containsOnlyOnce(REACHED);
    earlierReleaseJoins();
    assertThat(cluster.rejections.getFirst().reason()).contains("level 1 of " + FEATURE);
    assertThat(create()).isEqualTo(CommandResult.Result.DONE);
    assertThat(cluster.log).containsOnlyOnce(REACHED);
  }

  @Test
  void settingIsRejectedWhileAnyBrokerLacksSupport() {
    cluster.create("a", 1, 3);
    earlierReleaseJoins();
    int before = cluster.log.size();

    for (CommandResult.Result result :
        List.of(
            set(new Command.ConfigTarget.Topic("a")),
            set(new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS)),
            create())) {
      assertThat(result.error()).isEqualTo(WireError.INVALID_CONFIG);
      assertThat(result.message().orElseThrow())
          .contains("Broker 4 at 127.0.0.1:9096", "durability=replicated");
    }
    assertThat(cluster.log).hasSize(before);
  }

  @Test
  void repeatingSettingRestoresLoweredLevel() {
    cluster.create("a", 1, 3);
    set(new Command.ConfigTarget.Topic("a"));
    cluster.configure(new MetadataRecord.FeatureLevelSet(FEATURE, 0));

    assertThat(set(new Command.ConfigTarget.Topic("a"))).isEqualTo(CommandResult.Result.DONE);

    assertThat(cluster.image.features()).containsEntry(FEATURE, 1);
  }

  @Test
  void staticDefaultRaisesLevelOnceAllBrokersSupportIt() {
    cluster =
        TestCluster.of(
            0, ControllerSettings.DEFAULTS.withStaticDefaults(Map.of("durability", "replicated")));
    earlierReleaseJoins();
    cluster.register(1);
    assertThat(cluster.log).doesNotContain(REACHED);

    cluster.disconnect(4);
    cluster.register(4);

    assertThat(cluster.log).containsOnlyOnce(REACHED);
  }
}
