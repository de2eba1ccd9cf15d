package io.dure.cli.files;

import io.dure.admin.PendingSchemas;
import io.dure.admin.RegistryClient;
import io.dure.cli.files.Change.Action;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistrySchema;
import io.dure.security.AclOperation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.AuthorizationException;

/** Plans the registrations and deletions that give the registry the declared schemas. */
final class SchemaComparison {
  private final Plan plan;
  private final SchemaSection section;

  SchemaComparison(Plan plan, SchemaSection section) {
    this.plan = plan;
    this.section = section;
  }

  void compare() throws ExecutionException, InterruptedException {
    Set<String> prefixes = plan.ownership.prefixes("schemas").keySet();
    if (section.declared.isEmpty() && prefixes.isEmpty()) {
      return;
    }
    // The ACLs of topics also cover subjects.
    plan.rejectHidden("schemas", plan.state.hidingTopics(prefixes));
    RegistryClient registry = plan.state.cluster.connection().registry();
    Map<String, Entry> latest = SchemaSection.latest(registry, RegistryQuery.Detail.NONE);
    Step<Step.Task> registrations = plan.step(Step.oneByOne());
    Step<Step.Task> deletions = plan.removal(Step.oneByOne());
    var pending = new HashMap<String, RegistrySchema>();
    var order = new LinkedHashSet<String>();
    section.declared.keySet().forEach(it -> addAfterReferences(it, order, new HashSet<>()));
    for (String subject : order) {
      SchemaSection.Declared wanted = Objects.requireNonNull(section.declared.get(subject));
      try {
        compare(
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
      if (at.isPresent() && !section.declared.containsKey(entry.subject())) {
        delete(entry.subject(), Optional.empty(), at.get(), deletions);
      }
    }
  }

  private void addAfterReferences(String subject, Set<String> order, Set<String> visited) {
    SchemaSection.Declared it = section.declared.get(subject);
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
  private void compare(
      String subject,
      SchemaSection.Declared wanted,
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
        change.fields.add(new Change.Field(SchemaSection.COMPATIBILITY, level, wanted.level()));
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
            .forEach(it -> delete(subject, Optional.of(it), wanted.at(), deletions));
      }
    }
  }

  private void delete(
      String subject, Optional<Integer> version, Location at, Step<Step.Task> deletions) {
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
}
