package io.dure.admin;

import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.schema.BuiltInRegistry;
import io.dure.schema.DeclaredType;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.rules.InvalidSchemaException;
import io.dure.schema.rules.ParseOptions;
import io.dure.schema.rules.ParsedSchema;
import io.dure.schema.rules.SchemaText;
import io.dure.schema.rules.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a schema that the registry cannot check yet, because the same plan changes its references
 * or its compatibility level, and finds the changes of meaning that the registry accepts. The maps
 * named {@code pending} have the planned schemas by subject.
 */
public final class PendingSchemas {
  private PendingSchemas() {}

  /** Returns the planned schema that a reference will mean, if it means one. */
  public static Optional<RegistrySchema> resolve(
      RegistryClient registry, Map<String, RegistrySchema> pending, Reference reference) {
    return Optional.ofNullable(pending.get(reference.subject()))
        .filter(_ ->
            reference.version() == RegistryRequest.LATEST
                || reference.version()
                    == 1
                        + registry
                            .latest(reference.subject())
                            .map(RegistryResponse.Entry::version)
                            .orElse(0));
  }

  /**
   * Returns why the registry would reject the schema.
   *
   * @param ownLevel the level that the subject will set
   */
  public static List<String> check(
      RegistryClient registry,
      Map<String, RegistrySchema> pending,
      String subject,
      RegistrySchema schema,
      Optional<String> ownLevel) {
    String level =
        ownLevel
            .or(() ->
                registry
                    .find(
                        new RegistryQuery.GetConfig(Optional.empty(), true),
                        RegistryResponse.Config.class)
                    .flatMap(RegistryResponse.Config::compatibility))
            .orElse("BACKWARD");
    var problems = new ArrayList<String>();
    try {
      ParsedSchema planned = parse(registry, pending, schema, ParseOptions.STRICT);
      for (int version : compared(registry, subject, level)) {
        ParsedSchema stored = stored(registry, subject, version);
        problems.addAll(changedMeanings(planned, stored, version));
        if (!level.startsWith("FORWARD")) {
          planned.problemsReading(stored).forEach(it -> problems.add(it.message(true, version)));
        }
        if (!level.startsWith("BACKWARD")) {
          stored.problemsReading(planned).forEach(it -> problems.add(it.message(false, version)));
        }
      }
    } catch (InvalidSchemaException | IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return problems;
  }

  /** Returns the registry's objections to a schema, or else its changes of meaning. */
  public static List<String> check(RegistryClient registry, String subject, RegistrySchema schema) {
    List<String> problems = registry.check(subject, schema);
    return problems.isEmpty() ? changedMeanings(registry, subject, schema) : problems;
  }

  /** Returns the changes that the registry accepts as Confluent's does, but that falsify values. */
  public static List<String> changedMeanings(
      RegistryClient registry, String subject, RegistrySchema schema) {
    if (!schema.type().equals("AVRO") || registry.equalVersion(subject, schema).isPresent()) {
      return List.of();
    }
    var changes = new ArrayList<String>();
    for (int version : compared(registry, subject, registry.level(subject))) {
      try {
        ParsedSchema planned = parse(registry, Map.of(), schema, ParseOptions.LENIENT);
        changes.addAll(changedMeanings(planned, stored(registry, subject, version), version));
      } catch (InvalidSchemaException e) {
        changes.add("Version %d cannot be compared: %s.".formatted(version, e.reason()));
      } catch (IllegalArgumentException missingReference) {
        changes.add(
            "Version %d cannot be compared: %s.".formatted(version, missingReference.getMessage()));
      }
    }
    return changes;
  }

  private static List<String> changedMeanings(
      ParsedSchema planned, ParsedSchema stored, int version) {
    return planned.warningsReading(stored).stream()
        .map(it ->
            "The new schema changes the meaning of version %d: %s. Add a field with another name instead, or set the compatibility to NONE."
                .formatted(version, it))
        .toList();
  }

  /** Returns the versions that a level compares with, newest first. */
  private static List<Integer> compared(RegistryClient registry, String subject, String level) {
    List<Integer> all = level.equals("NONE") ? List.of() : registry.versions(subject).reversed();
    return level.endsWith("_TRANSITIVE") ? all : all.stream().limit(1).toList();
  }

  private static ParsedSchema stored(RegistryClient registry, String subject, int version)
      throws InvalidSchemaException {
    RegistrySchema schema = registry.version(subject, version).orElseThrow().schema();
    return parse(registry, Map.of(), schema, ParseOptions.LENIENT);
  }

  private static ParsedSchema parse(
      RegistryClient registry,
      Map<String, RegistrySchema> pending,
      RegistrySchema schema,
      ParseOptions options)
      throws InvalidSchemaException {
    var texts = schema.referencedTexts(it -> target(registry, pending, it));
    return ParsedSchema.parse(
        new SchemaText(SchemaType.valueOf(schema.type()), schema.text(), texts), options);
  }

  /**
   * Returns the types that a record of the schema can have.
   *
   * @throws IllegalArgumentException if the schema is unusable
   */
  public static List<DeclaredType> types(
      RegistryClient registry, Map<String, RegistrySchema> pending, RegistrySchema schema) {
    var texts = schema.referencedTexts(it -> target(registry, pending, it));
    return RegisteredSchema.parse(new BuiltInRegistry.Found(0, schema.type(), schema.text(), texts))
        .types();
  }

  private static RegistrySchema target(
      RegistryClient registry, Map<String, RegistrySchema> pending, Reference reference) {
    return resolve(registry, pending, reference)
        .or(() ->
            registry
                .version(reference.subject(), reference.version())
                .map(RegistryResponse.Entry::schema))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the reference to %s does not exist".formatted(reference.subject())));
  }
}
