package io.dure.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.schema.ExactJson;
import io.dure.text.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure schema show}: prints a schema, and describes it on standard error. */
@Command(
    name = "show",
    description = "Print a version of a subject. A number that names no topic is a schema ID.")
final class SchemaShowCommand implements Callable<Integer> {
  private static final int MAX_LINE_CHARS = 80;
  private static final int MAX_INDENT_CHARS = 40;

  @Mixin SubjectOptions target = new SubjectOptions();

  /** The standard help options would take {@code --version}. */
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  boolean help;

  @Option(
      names = "--version",
      paramLabel = "VERSION",
      description = "Version to print (default: the latest).")
  Optional<Integer> version = Optional.empty();

  @Override
  public Integer call() throws Exception {
    RegistryClient registry = target.registry();
    Entry entry = find(registry);
    RegistrySchema schema = entry.schema();
    List<Integer> versions = registry.versions(entry.subject());
    String level = registry.level(entry.subject());
    if (target.cluster.json()) {
      Map<String, Object> json = SchemaCommand.json(entry);
      json.put("guid", entry.guid());
      json.put("versions", versions);
      json.put("compatibility", level);
      json.put("references", schema.references().stream().map(SchemaShowCommand::json).toList());
      json.put("schema", schema.text());
      target.cluster.format().print(json, "");
      return 0;
    }
    TerminalOutput about = TerminalOutput.standardError();
    about.line(
        "%s version %d%s: ID %d, %s, compatibility %s"
            .formatted(
                entry.subject(),
                entry.version(),
                entry.deleted() ? " (deleted)" : " of " + versions.getLast(),
                entry.id(),
                schema.type(),
                level));
    for (Reference it : schema.references()) {
      about.line("reference %s=%s@%d".formatted(it.name(), it.subject(), it.version()));
    }
    String text =
        schema.type().equals("PROTOBUF")
            ? schema.text().stripTrailing()
            : indented(ExactJson.MAPPER.readTree(schema.text()), "");
    if (StandardStreams.isOutputTerminal()) {
      TerminalOutput.standard().lines(text.replace("\r\n", "\n").replace("\t", "  "));
    } else {
      TerminalOutput.standard().line(text.getBytes(UTF_8));
    }
    return 0;
  }

  private Entry find(RegistryClient registry) throws Exception {
    String subject = target.subject();
    if (subject.matches("\\d{1,9}") && version.isEmpty()) {
      var byId = new RegistryQuery.GetById(Integer.parseInt(target.name), Optional.empty(), false);
      return registry
          .find(byId, Entry.class)
          .or(() -> registry.latest(subject))
          .orElseThrow(() -> new CommandException("no schema has the ID " + target.name));
    }
    String missing = version.map(it -> "has no version " + it).orElse("does not exist");
    return registry
        .version(subject, version.orElse(RegistryRequest.LATEST))
        .orElseThrow(() ->
            new CommandException(
                "subject %s %s; %s lists the subjects"
                    .formatted(subject, missing, target.cluster.command("schema list"))));
  }

  private static Object json(Reference it) {
    return Json.object("name", it.name(), "subject", it.subject(), "version", it.version());
  }

  /** Formats JSON with one line for each member, unless the whole value fits on one. */
  static String indented(JsonNode json, String indent) {
    String line = json.toString();
    if (json.isEmpty() || line.length() <= MAX_LINE_CHARS || indent.length() > MAX_INDENT_CHARS) {
      return line;
    }
    String inner = indent + "  ";
    Stream<String> members =
        json.isArray()
            ? json.valueStream().map(it -> indented(it, inner))
            : json.propertyStream()
                .map(it -> TextNode.valueOf(it.getKey()) + ": " + indented(it.getValue(), inner));
    String body = members.collect(joining(",\n" + inner, "\n" + inner, "\n" + indent));
    return line.charAt(0) + body + line.charAt(line.length() - 1);
  }
}
