package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.admin.RegistryClient;
import io.dure.cli.client.PendingSchemas;
import io.dure.cli.client.SchemaFile;
import io.dure.cli.files.Change.Action;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.security.AclOperation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.AuthorizationException;

/** The section {@code schemas}, together with the schemas in the section {@code topics}. */
final class SchemaSection {
  private static final String COMPATIBILITY = "compatibility";
  private static final List<String> KEYS =
      List.of("file", "text", "type", COMPATIBILITY, "references", "metadata", "rule-set");

  private record Declared(Location at, RegistrySchema schema, Optional<String> level) {}

  private final Map<String, Declared> declared = new TreeMap<>();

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

  void compare(Plan plan) throws ExecutionException, InterruptedException {
    Set<String> prefixes = plan.ownership.prefixes("schemas").keySet();
    if (declared.isEmpty() && prefixes.isEmpty()) {
      return;
    }
    // The ACLs of topics also cover subjects.
    plan.rejectHidden("schemas", plan.state.hidingTopics(prefixes));
    RegistryClient registry = plan.state.cluster.connection().registry();
    Map<String, Entry> latest = latest(registry, RegistryQuery.Detail.NONE);
    Step<Step.Task> registrations = plan.step(Step.oneByOne());
    Step<Step.Task> deletions = plan.removal(Step.oneByOne());
    var pending = new HashMap<String, RegistrySchema>();
    var order = new LinkedHashSet<String>();
    declared.keySet().forEach(it -> addAfterReferences(it, order, new HashSet<>()));
    for (String subject : order) {
      Declared wanted = Objects.requireNonNull(declared.get(subject));
      try {
        compare(
            plan,
            subject,
            wanted,
            Optional.ofNullable(latest.get(subject)).map(Entry::version),
            pending,
            registrations,
            deletions);
      } catch (RegistryClient.Failed | AuthorizationException e) {
        plan.problems.add(wanted.at().error("schema " + subject + ": " + e.getMessage()));
      }
    }
    // A schema has a higher ID than those that it refers to, and must be deleted before them.
    for (Entry entry :
        latest.values().stream().sorted(Comparator.comparing(Entry::id).reversed()).toList()) {
      Optional<Location> at = plan.ownership.of("schemas", entry.subject());
      if (at.isPresent() && !declared.containsKey(entry.subject())) {
        delete(plan, entry.subject(), Optional.empty(), at.get(), deletions);
      }
    }
  }

  private void addAfterReferences(String subject, Set<String> order, Set<String> visited) {
    Declared it = declared.get(subject);
    if (it != null && visited.add(subject)) {
      it.schema()
          .references()
          .forEach(reference -> addAfterReferences(reference.subject(), order, visited));
      order.add(subject);
    }
  }

  /**
   * @param pending the schemas that the plan registers before this one, to which this one is added
   */
  private static void compare(
      Plan plan,
      String subject,
      Declared wanted,
      Optional<Integer> latest,
      Map<String, RegistrySchema> pending,
      Step<Step.Task> registrations,
      Step<Step.Task> deletions) {
    RegistryClient registry = plan.state.cluster.connection().registry();
    RegistrySchema schema = wanted.schema();
    boolean refersToPending =
        schema.references().stream()
            .anyMatch(it -> PendingSchemas.resolve(registry, pending, it).isPresent());
    Optional<Entry> equal =
        refersToPending || latest.isEmpty()
            ? Optional.empty()
            : registry.equalVersion(subject, schema);
    Optional<String> level = registry.ownLevel(subject);
    boolean hasNewLevel = !level.equals(wanted.level());
    if (equal.isEmpty() || hasNewLevel) {
      Change change =
          plan.add(
              latest.isEmpty() ? Action.CREATE : Action.UPDATE, "schema", subject, wanted.at());
      if (hasNewLevel) {
        change.fields.add(new Change.Field(COMPATIBILITY, level, wanted.level()));
        plan.require(change, onSubject(AclOperation.ALTER_CONFIGS, subject));
        registrations.add(change, () -> registry.setLevel(subject, wanted.level()));
      }
      if (equal.isEmpty()) {
        latest.ifPresent(it ->
            change.fields.add(
                new Change.Field("version", Optional.of(it.toString()), Optional.of("new"))));
        List<String> problems =
            refersToPending || hasNewLevel
                ? PendingSchemas.check(registry, pending, subject, schema, wanted.level())
                : PendingSchemas.check(registry, subject, schema);
        problems.forEach(change::reject);
        pending.put(subject, schema);
        plan.require(change, onSubject(AclOperation.WRITE, subject));
        registrations.add(change, () -> registry.register(subject, schema));
      }
    }
    if (equal.isPresent() && equal.get().version() < latest.orElseThrow()) {
      plan.warnings.add(
          "%s: the schema is version %d of %s, whose latest is %d"
              .formatted(wanted.at(), equal.get().version(), subject, latest.get()));
      if (plan.ownership.of("schemas", subject).isPresent()) {
        registry.versions(subject).stream()
            .filter(it -> it > equal.get().version())
            .forEach(it -> delete(plan, subject, Optional.of(it), wanted.at(), deletions));
      }
    }
  }

  private static void delete(
      Plan plan,
      String subject,
      Optional<Integer> version,
      Location at,
      Step<Step.Task> deletions) {
    Change change = plan.add(Action.REMOVE, "schema", subject, at);
    version.ifPresent(it ->
        change.fields.add(
            new Change.Field("version", Optional.of(it.toString()), Optional.empty())));
    change.parts.add(new ProposedChange.DeleteSchema(subject, false));
    plan.require(change, onSubject(AclOperation.DELETE, subject));
    var request = new RegistryRequest.DeleteSchemas(subject, version, false);
    deletions.add(
        change,
        () ->
            plan.state
                .cluster
                .connection()
                .registry()
                .send(request, RegistryResponse.Numbers.class));
  }

  private static Item onSubject(AclOperation operation, String subject) {
    return Item.onTopic(operation, RegistryRequest.resourceOf(subject));
  }

  /** Returns the latest version of each subject; none if the cluster has no built-in registry. */
  private static Map<String, Entry> latest(RegistryClient registry, RegistryQuery.Detail detail) {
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
