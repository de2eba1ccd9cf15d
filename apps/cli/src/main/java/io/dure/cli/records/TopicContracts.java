package io.dure.cli.records;

import io.dure.admin.BuiltInSchemas;
import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.CommandException;
import io.dure.contract.RecordRule;
import io.dure.contract.TopicContract;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import io.dure.schema.budget.WorkBudget;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies a topic's validation in a command, with the schemas of the built-in registry. */
final class TopicContracts {
  private TopicContracts() {}

  /**
   * @param rule empty if there is none
   */
  static TopicContract of(RegistryClient client, String topic, String rule) {
    var registry = new BuiltInSchemas(client, outage -> outage);
    var decoder = new RegistryDecoder(registry);
    Map<RecordPart, SubjectVersions> subjects = new EnumMap<>(RecordPart.class);
    Map<Integer, RegisteredSchema> parsed = new HashMap<>();
    var schemas =
        new TopicContract.Schemas() {
          @Override
          public SubjectVersions versions(RecordPart part) {
            return subjects.computeIfAbsent(
                part, _ -> registry.versions(SubjectVersions.subjectOf(topic, part)));
          }

          @Override
          public RegisteredSchema parsed(SubjectVersions.Version version) {
            return parsed.computeIfAbsent(version.id(), decoder::schema);
          }
        };
    try {
      return new TopicContract(
          topic,
          schemas,
          Optional.of(rule.strip()).filter(it -> !it.isEmpty()).map(RecordRule::compile));
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  /** Checks a record with the budget that a broker has for a batch of only that record. */
  static Optional<TopicContract.Violation> check(
      TopicContract contract, TopicContract.Candidate record) {
    long bytes =
        Stream.of(record.key(), record.value())
            .filter(Objects::nonNull)
            .mapToLong(it -> it.length)
            .sum();
    try {
      return WorkBudget.of(TopicContract.maxSteps(bytes), Runtime.getRuntime().maxMemory() / 2)
          .run(() -> contract.check(record));
    } catch (WorkBudget.Exhausted e) {
      return Optional.of(
          new TopicContract.Violation("the record cannot be validated: " + e.getMessage()));
    }
  }
}
