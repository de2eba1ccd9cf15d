package io.dure.cli.files;

import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.schema.rules.InvalidSchemaException;
import io.dure.schema.rules.ParseOptions;
import io.dure.schema.rules.ParsedSchema;
import io.dure.schema.rules.SchemaText;
import io.dure.schema.rules.SchemaType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Checks a schema that the registry cannot check yet, because the same plan changes its references
 * or its compatibility level. The maps named {@code pending} have the planned schemas by subject.
 */
final class PendingSchemas {
  private PendingSchemas() {}

  /** Returns the planned schema that a reference will mean, if it means one. */
  static Optional<RegistrySchema> resolve(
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
  static List<String> check(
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
      List<Integer> versions =
          level.equals("NONE") ? List.of() : registry.versions(subject).reversed();
      for (int version :
          versions.subList(
              0, level.endsWith("_TRANSITIVE") ? versions.size() : Math.min(1, versions.size()))) {
        ParsedSchema stored =
            parse(
                registry,
                Map.of(),
                registry.version(subject, version).orElseThrow().schema(),
                ParseOptions.LENIENT);
        if (!level.startsWith("FORWARD")) {
          planned.problemsReading(stored).forEach(it -> problems.add(it.message(true, version)));
        }
        if (!level.startsWith("BACKWARD")) {
          stored.problemsReading(planned).forEach(it -> problems.add(it.message(false, version)));
        }
      }
    } catch (InvalidSchemaException | CommandException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return problems;
  }

  private static ParsedSchema parse(
      RegistryClient registry,
      Map<String, RegistrySchema> pending,
      RegistrySchema schema,
      ParseOptions options)
      throws InvalidSchemaException {
    var texts = new LinkedHashMap<String, String>();
    addReferences(registry, pending, schema, new HashSet<>(), texts);
    return ParsedSchema.parse(
        new SchemaText(SchemaType.valueOf(schema.type()), schema.text(), texts), options);
  }

  private static void addReferences(
      RegistryClient registry,
      Map<String, RegistrySchema> pending,
      RegistrySchema schema,
      Set<String> seen,
      SequencedMap<String, String> texts) {
    for (Reference reference : schema.references()) {
      if (seen.add(reference.name())) {
        RegistrySchema target =
            resolve(registry, pending, reference)
                .or(() ->
                    registry
                        .version(reference.subject(), reference.version())
                        .map(RegistryResponse.Entry::schema))
                .orElseThrow(() ->
                    new CommandException(
                        "the reference to %s does not exist".formatted(reference.subject())));
        addReferences(registry, pending, target, seen, texts);
        texts.put(reference.name(), target.text());
      }
    }
  }
}
