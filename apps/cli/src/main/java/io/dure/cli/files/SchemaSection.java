package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.admin.RegistryClient;
import io.dure.cli.client.SchemaFile;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The section {@code schemas}, together with the schemas in the section {@code topics}. */
final class SchemaSection {
  static final String COMPATIBILITY = "compatibility";
  private static final List<String> KEYS =
      List.of("file", "text", "type", COMPATIBILITY, "references", "metadata", "rule-set");

  record Declared(Location at, RegistrySchema schema, Optional<String> level) {}

  final Map<String, Declared> declared = new TreeMap<>();

  SchemaSection(ResourceFiles files, Problems problems) {
    files.forEach("schemas", problems, this::add);
    files.forEach(
        "topics",
        problems,
        (name, topic) -> {
          topic.get("schema").ifPresent(it -> add(name + "-value", it));
          topic.get("key-schema").ifPresent(it -> add(name + "-key", it));
        });
  }

  private void add(String subject, Yaml value) {
    Yaml entry =
        value.value() instanceof Yaml.Text
            ? new Yaml(value.at(), new Yaml.Entries(Map.of("file", value)))
            : value;
    if (entry.entries(KEYS).containsKey("file") == entry.get("text").isPresent()) {
      throw entry.at().error("a schema needs either file or text");
    }
    List<Reference> references = new ArrayList<>();
    for (Yaml item : entry.items("references")) {
      item.entries(List.of("name", "subject", "version"));
      int version = item.get("version").map(Yaml::count).orElse(RegistryRequest.LATEST);
      references.add(
          new Reference(item.required("name").text(), item.required("subject").text(), version));
    }
    Optional<String> type =
        entry.get("type").map(it -> oneOf(it, String.join("|", RegistrySchema.TYPES)));
    RegistrySchema source =
        entry
            .get("file")
            .map(file ->
                file.parse(
                    it -> SchemaFile.read(file.at().file().resolveSibling(it), type, references)))
            .orElseGet(() ->
                new RegistrySchema(type.orElse("AVRO"), entry.required("text").text(), references));
    var schema =
        new RegistrySchema(
            source.type(),
            source.text(),
            references,
            entry.get("metadata").map(Yaml::text),
            entry.get("rule-set").map(Yaml::text));
    Optional<String> level =
        entry
            .get(COMPATIBILITY)
            .map(it ->
                oneOf(
                    it,
                    "NONE|BACKWARD|FORWARD|FULL|BACKWARD_TRANSITIVE|FORWARD_TRANSITIVE|FULL_TRANSITIVE"));
    Declared first = declared.putIfAbsent(subject, new Declared(entry.at(), schema, level));
    if (first != null) {
      throw entry
          .at()
          .error("the subject %s is already declared at %s".formatted(subject, first.at()));
    }
  }

  private static String oneOf(Yaml value, String choices) {
    String word = value.text().toUpperCase(Locale.ROOT).replace('-', '_');
    if (!word.matches(choices)) {
      throw value
          .at()
          .error(
              "expected one of %s, but got %s".formatted(choices.replace("|", ", "), value.text()));
    }
    return word;
  }

  /** Returns the latest version of each subject; none if the cluster has no built-in registry. */
  static Map<String, Entry> latest(RegistryClient registry, RegistryQuery.Detail detail) {
    var latest = new TreeMap<String, Entry>();
    try {
      registry
          .list(new RegistryQuery.ListSchemas("", true, false, detail, Optional.empty()))
          .forEach(it -> latest.put(it.subject(), it));
    } catch (RegistryClient.Failed e) {
      if (e.code != RegistryResponse.Failure.STORE_FAILED) {
        throw e;
      }
      SettingWarnings.print(List.of("the schemas cannot be listed: " + e.getMessage()));
    }
    return latest;
  }

  static void export(ClusterState state, Export export) {
    RegistryClient registry = state.cluster.connection().registry();
    Map<String, Entry> latest = latest(registry, RegistryQuery.Detail.TEXT);
    if (!latest.isEmpty()) {
      export.open("schemas", Set.of());
    }
    latest.forEach((subject, entry) -> {
      // The added suffix is removed instead of the subject's own, which a prefix may cover.
      String owner = RegistryRequest.resourceOf(subject + "-value");
      if (!export.includes(owner)) {
        return;
      }
      RegistrySchema schema = entry.schema();
      Map<String, Object> fields = object("type", schema.type());
      registry.ownLevel(subject).ifPresent(it -> fields.put(COMPATIBILITY, it));
      var references = new ArrayList<Map<String, Object>>();
      for (Reference it : schema.references()) {
        references.add(object("name", it.name(), "subject", it.subject()));
        Entry target = latest.get(it.subject());
        if (target == null || target.version() != it.version()) {
          references.getLast().put("version", it.version());
        }
      }
      if (!references.isEmpty()) {
        fields.put("references", references);
      }
      schema.metadata().ifPresent(it -> fields.put("metadata", it));
      schema.ruleSet().ifPresent(it -> fields.put("rule-set", it));
      fields.put("text", schema.text());
      export.put("schemas", owner, subject, fields);
    });
  }
}
