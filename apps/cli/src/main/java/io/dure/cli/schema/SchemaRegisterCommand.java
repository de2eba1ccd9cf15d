package io.dure.cli.schema;

import io.dure.admin.PendingSchemas;
import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistryResponse.Registered;
import io.dure.rpc.RegistrySchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure schema register}: adds a file as the next version of a subject. */
@Command(
    name = "register",
    mixinStandardHelpOptions = true,
    description = "Add a file as the next version of a subject, unless the subject has it.")
final class SchemaRegisterCommand implements Callable<Integer> {
  enum Level {
    BACKWARD,
    FORWARD,
    FULL,
    BACKWARD_TRANSITIVE,
    FORWARD_TRANSITIVE,
    FULL_TRANSITIVE,
    NONE
  }

  @Mixin SubjectOptions target = new SubjectOptions();
  @Mixin SchemaFileOptions source = new SchemaFileOptions();

  @Option(
      names = "--compatibility",
      paramLabel = "LEVEL",
      description =
          "Set the subject's level for this and all later versions: backward, forward or full, each"
              + " also with _transitive, or none.")
  Optional<Level> level = Optional.empty();

  @Option(
      names = "--force",
      description = "Accept a change of an Avro decimal's scale or of a time's unit.")
  boolean force;

  @Override
  public Integer call() throws Exception {
    RegistrySchema schema = source.read();
    String subject = target.subject();
    Registered result = register(target.registry(), subject, schema);
    Entry entry = result.entry();
    Map<String, Object> json = SchemaCommand.json(entry);
    json.put("created", result.isNew());
    String text = result.isNew() ? "registered %s version %d" : "%s already has it as version %d";
    target
        .cluster
        .format()
        .print(json, text.formatted(subject, entry.version()) + " with ID " + entry.id());
    if (result.isNew() && entry.version() == 1 && !SubjectOptions.hasSuffix(subject)) {
      TerminalOutput.standardError()
          .line("No topic has this name. For the values of a new topic, register TOPIC-value.");
    }
    return 0;
  }

  /** Sets the level first, and restores it if the registry rejects the schema. */
  private Registered register(RegistryClient registry, String subject, RegistrySchema schema) {
    Optional<String> wanted = level.map(Level::name);
    Optional<String> previous = wanted.flatMap(_ -> registry.ownLevel(subject));
    if (wanted.equals(previous)) {
      return add(registry, subject, schema);
    }
    registry.setLevel(subject, wanted);
    try {
      return add(registry, subject, schema);
    } catch (RuntimeException rejected) {
      registry.setLevel(subject, previous);
      throw rejected;
    }
  }

  private Registered add(RegistryClient registry, String subject, RegistrySchema schema) {
    List<String> changes =
        force ? List.of() : PendingSchemas.changedMeanings(registry, subject, schema);
    if (!changes.isEmpty()) {
      throw new CommandException(String.join(" ", changes) + " --force accepts this change.");
    }
    return registry.register(subject, schema);
  }
}
