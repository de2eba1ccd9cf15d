package io.dure.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.metadata.TopicSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every topic setting of Kafka 4.4 is either applied or documented as having no effect.
 * A new setting fails this test until it is classified.
 */
class EveryTopicSettingTest {
  private static final List<Path> TEST_SOURCES = Repository.testSources();

  /** How a setting is handled. */
  private sealed interface Handling {
    /** The value changes the log settings, and the named log test verifies the effect. */
    record Log(String value, String testedBy) implements Handling {}

    /** The named test method verifies the effect. */
    record Tested(String test, String method) implements Handling {}

    /** The setting is accepted but has no effect; its description gives the reason. */
    record NoEffect() implements Handling {}
  }

  private static final long EXPIRY_MS = 86_400_000;

  /** Topic settings that Kafka brokers support but {@code TopicConfig} has no constant for. */
  private static final Set<String> WITHOUT_CONSTANT =
      Set.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

  private static final String DURABILITY = "durability";

  private static final Map<String, Handling> HANDLING =
      Map.ofEntries(
          log("cleanup.policy", "compact", "compactPolicyRetainsLastValueOfKey"),
          tested(
              "compression.type",
              "RecordValidatorTest",
              "recompressionPreservesRecordsAndProducerState"),
          tested(
              "compression.gzip.level",
              "RecordValidatorTest",
              "higherCompressionLevelProducesSmallerBatch"),
          tested(
              "compression.lz4.level",
              "RecordValidatorTest",
              "higherCompressionLevelProducesSmallerBatch"),
          tested(
              "compression.zstd.level",
              "RecordValidatorTest",
              "higherCompressionLevelProducesSmallerBatch"),
          log("delete.retention.ms", "5", "tombstonesAreRetainedForDeleteRetention"),
          tested(
              "errors.deadletterqueue.group.enable",
              "ShareSettingChangesTest",
              "deadLetterTopicMustExistAndAcceptDeadLetters"),
          tested("description", "TeamLifeIT", "ownerSeesEveryClientOfItsTopicsAndNoFalseZero"),
          tested("deletion.protection", "DeletedTopicsTest", "protectedTopicCannotBeDeleted"),
          tested(
              "registry.enable", "RegistryTopicTest", "clientsCannotChangeTheTopicOfTheRegistry"),
          tested(
              "registry.id",
              "SchemaOriginTest",
              "topicsOfADeletedRegistryAreNotDecodedWithItsSuccessor"),
          tested("restore.window.ms", "TopicRestoreTest", "deletedTopicIsErasedWhenItsWindowEnds"),
          tested(DURABILITY, "UnflushedRecordsTest", "recordsAreCommittedBeforeFlush"),
          tested(
              "schema.validation", "ValidationIT", "warningsNameTheClientAndScanFindsTheRecords"),
          tested("record.rule", "ValidationIT", "producersSeeTheReasonAndContinue"),
          tested(
              "confluent.key.schema.validation", "ValidationIT", "confluentSettingsCheckOnlyTheId"),
          tested(
              "confluent.value.schema.validation",
              "ValidationIT",
              "confluentSettingsCheckOnlyTheId"),
          tested(
              "confluent.key.subject.name.strategy",
              "ValidationIT",
              "confluentSettingsCheckOnlyTheId"),
          tested(
              "confluent.value.subject.name.strategy",
              "ValidationIT",
              "confluentSettingsCheckOnlyTheId"),
          noEffect("file.delete.delay.ms"),
          noEffect("flush.messages"),
          noEffect("flush.ms"),
          tested(
              "follower.replication.throttled.replicas",
              "ReplicationThrottleTest",
              "brokerThrottlesApplyOnlyToReplicasListedByTopic"),
          log("index.interval.bytes", "5", "indexIntervalControlsNumberOfEntries"),
          tested(
              "leader.replication.throttled.replicas",
              "ReplicationThrottleTest",
              "brokerThrottlesApplyOnlyToReplicasListedByTopic"),
          tested("local.retention.bytes", "TierScenariosTest", "totalSizeCountsBothTiers"),
          tested(
              "local.retention.ms",
              "TierScenariosTest",
              "logThatLeavesTheDisksEntirelyKeepsItsSeries"),
          log("max.compaction.lag.ms", "5", "maxCompactionLagOverridesDirtyRatio"),
          tested(
              "max.decompressed.message.bytes",
              "RecordValidatorTest",
              "batchOverMaxDecompressedSizeIsRejected"),
          tested("max.message.bytes", "ProduceHandlerTest", "batchOverMaxMessageBytesIsRejected"),
          tested(
              "message.timestamp.after.max.ms",
              "ProduceHandlerTest",
              "futureTimestampIsRejectedUnlessLogAppendTimeIsUsed"),
          tested(
              "message.timestamp.before.max.ms",
              "RecordValidatorTest",
              "recordsWithTooOldTimestampAreReported"),
          Map.entry(
              "message.timestamp.type",
              new Handling.Log("LogAppendTime", "logAppendTimeReplacesProducerTimestamp")),
          log("min.cleanable.dirty.ratio", "0.1", "dirtyRatioControlsWhenCompactionRuns"),
          log("min.compaction.lag.ms", "5", "minCompactionLagProtectsRecentRecords"),
          tested(
              "min.insync.replicas",
              "TopicCommandsTest",
              "minInsyncReplicasAboveTheReplicationFactorRequiresAllReplicas"),
          log("preallocate", "true", "preallocatedSegmentIsCreatedAtFullSize"),
          noEffect("remote.copy.lag.bytes"),
          noEffect("remote.copy.lag.ms"),
          tested(
              "remote.log.copy.disable",
              "TierScenariosTest",
              "topicThatIsNotCopiedKeepsItsRecordsOnTheDisks"),
          tested(
              "remote.log.delete.on.disable",
              "TierScenariosTest",
              "disablingRequiresTheDeletionOfTheRemoteRecords"),
          tested(
              "remote.storage.enable",
              "TierScenariosTest",
              "recordsStayOnTheDisksUntilTheyAreVerified"),
          log("retention.bytes", "5", "retentionBytesDeletesExcessSegments"),
          log("retention.ms", "5", "retentionMsDeletesOldSegments"),
          log("segment.bytes", "2000000", "segmentRollsAtSegmentBytes"),
          log("segment.index.bytes", "5000", "segmentRollsWhenIndexIsFull"),
          log("segment.jitter.ms", "5", "segmentJitterSpreadsRollTimes"),
          log("segment.ms", "5", "segmentRollsAfterSegmentMs"),
          tested(
              "share.deliver.later.enable",
              "DeliveryTimeValidatorTest",
              "headerIsCheckedOnlyIfTheTopicEnablesIt"),
          log("share.retention.bytes", "5", "uncompletedRecordsAreSparedUpToTheirLimit"),
          tested("backup.enable", "BackupServicesTest", "excludedTopicIsNotBackedUp"),
          noEffect("unclean.leader.election.enable"));

  /**
   * A setting that still has a constant although Kafka has rejected it since 4.0. Dure rejects it
   * too.
   */
  private static final String REMOVED_SETTING = "message.downconversion.enable";

  private static Map.Entry<String, Handling> log(String name, String value, String testedBy) {
    return Map.entry(name, new Handling.Log(value, testedBy));
  }

  private static Map.Entry<String, Handling> tested(String name, String test, String method) {
    return Map.entry(name, new Handling.Tested(test, method));
  }

  private static Map.Entry<String, Handling> noEffect(String name) {
    return Map.entry(name, new Handling.NoEffect());
  }

  static Stream<String> settings() {
    return Stream.concat(
            Settings.of(Scope.TOPIC).stream().map(Setting::key), HANDLING.keySet().stream())
        .distinct();
  }

  @Test
  void topicSettingsAreKafkaSettingsPlusThoseOfDure() {
    Set<String> expected =
        Stream.concat(
                Arrays.stream(TopicConfig.class.getFields())
                    .filter(field -> field.getName().endsWith("_CONFIG"))
                    .map(EveryTopicSettingTest::valueOf)
                    .filter(name -> !name.equals(REMOVED_SETTING)),
                Stream.concat(
                    WITHOUT_CONSTANT.stream(),
                    Stream.of(
                        DURABILITY,
                        "backup.enable",
                        "confluent.key.schema.validation",
                        "confluent.key.subject.name.strategy",
                        "confluent.value.schema.validation",
                        "confluent.value.subject.name.strategy",
                        "record.rule",
                        "schema.validation",
                        "deletion.protection",
                        "description",
                        "registry.enable",
                        "registry.id",
                        "restore.window.ms",
                        "share.deliver.later.enable",
                        "share.retention.bytes")))
            .collect(Collectors.toSet());

    assertThat(Settings.of(Scope.TOPIC).stream().map(Setting::key))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private static String valueOf(Field constant) {
    try {
      return (String) constant.get(null);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @MethodSource("settings")
  void settingIsAppliedOrHasNoEffect(String name) {
    Setting<?> setting = Settings.find(Scope.TOPIC, name).orElseThrow();
    assertThat(HANDLING).as("the expected handling of " + name).containsKey(name);
    switch (HANDLING.get(name)) {
      case Handling.Log(String value, String testedBy) -> {
        assertThat(
                LogSettingsFactory.topic(TopicSettings.of(Map.of(name, value)), false, EXPIRY_MS))
            .isNotEqualTo(LogSettingsFactory.topic(TopicSettings.of(Map.of()), false, EXPIRY_MS));
        assertThat(sourceOf("LogSettingsTest") + sourceOf("PartitionLogTest"))
            .contains("void " + testedBy + "(");
      }
      case Handling.Tested(String test, String method) ->
          assertThat(sourceOf(test)).contains("void " + method + "(");
      case Handling.NoEffect() -> assertThat(setting.noEffect()).isPresent();
    }
  }

  private static String sourceOf(String test) {
    try {
      return Files.readString(
          TEST_SOURCES.stream()
              .filter(file -> file.endsWith(test + ".java"))
              .findFirst()
              .orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
