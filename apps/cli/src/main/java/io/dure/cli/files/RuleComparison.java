package io.dure.cli.files;

import io.dure.admin.PendingSchemas;
import io.dure.admin.RegistryClient;
import io.dure.cli.files.SettingValues.Alteration;
import io.dure.config.TopicKeys;
import io.dure.contract.RecordRule;
import io.dure.rpc.RegistrySchema;
import io.dure.schema.DeclaredType;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Checks the rules of topics against the schemas that the files declare, which the brokers do not
 * have yet. A changed rule is set after these schemas, unless they break the former rule.
 */
final class RuleComparison {
  private static final String RULE = TopicKeys.RECORD_RULE.key();

  private final Plan plan;
  private final SchemaSection schemas;
  private final Step<Alteration> late;

  RuleComparison(Plan plan, SchemaSection schemas) {
    this.plan = plan;
    this.schemas = schemas;
    late = Step.batched(SettingValues.sender(plan.state.admin, false));
  }

  /**
   * Checks the changed settings of a topic, and returns those that need not wait for its schemas.
   */
  List<Change.Field> withoutLate(Change change, List<Change.Field> settings) {
    Optional<Change.Field> rule =
        settings.stream().filter(it -> it.key().equals(RULE) && it.to().isPresent()).findFirst();
    if (rule.isEmpty()
        || Stream.of(RecordPart.values()).allMatch(it -> declared(change.name, it).isEmpty())) {
      return settings;
    }
    problem(change.name, rule.get().to().orElseThrow(), false)
        .ifPresent(it -> change.reject("Invalid " + RULE + ": " + it));
    if (rule.get().from().flatMap(it -> problem(change.name, it, true)).isPresent()) {
      return settings;
    }
    late.add(change, Alteration.of(ConfigResource.Type.TOPIC, change.name, List.of(rule.get())));
    return settings.stream().filter(it -> !it.equals(rule.get())).toList();
  }

  /** Checks the rule with which a topic is created. */
  void checkNew(Change change, Map<String, String> settings) {
    Optional.ofNullable(settings.get(RULE))
        .flatMap(it -> problem(change.name, it, false))
        .ifPresent(it -> change.reject("Invalid " + RULE + ": " + it));
  }

  /** Must be called after the registrations have been planned. */
  void complete() {
    plan.step(late);
  }

  private Optional<String> problem(String topic, String text, boolean mayBeTested) {
    if (text.isBlank()) {
      return Optional.empty();
    }
    try {
      RecordRule rule = RecordRule.compile(text.strip());
      return Stream.of(RecordPart.values())
          .flatMap(part ->
              declared(topic, part)
                  .flatMap(this::types)
                  .flatMap(it -> rule.unknownField(part, it, mayBeTested))
                  .stream())
          .findFirst()
          .map(it -> "the declared schema has no field " + it);
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private Optional<RegistrySchema> declared(String topic, RecordPart part) {
    return Optional.ofNullable(schemas.declared.get(SubjectVersions.subjectOf(topic, part)))
        .map(SchemaSection.Declared::schema);
  }

  private Optional<List<DeclaredType>> types(RegistrySchema schema) {
    Map<String, RegistrySchema> pending = new HashMap<>();
    schemas.declared.forEach((subject, it) -> pending.put(subject, it.schema()));
    try {
      return Optional.of(
          PendingSchemas.types(plan.state.cluster.connection().registry(), pending, schema));
    } catch (IllegalArgumentException | RegistryClient.Failed | AuthorizationException _) {
      return Optional.empty(); // the comparison of the schema reports it
    }
  }
}
