package io.dure.cli.schema;

import static io.dure.text.Json.object;

import io.dure.admin.PendingSchemas;
import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.RegistrySchema;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure schema check}: tests whether a file could be registered, and changes nothing. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    exitCodeOnExecutionException = 2,
    description =
        "Check that a file is compatible with a subject. Exits with 1 if it is not, and with 2"
            + " after an error.")
final class SchemaCheckCommand implements Callable<Integer> {
  @Mixin SubjectOptions target = new SubjectOptions();
  @Mixin SchemaFileOptions source = new SchemaFileOptions();

  @Override
  public Integer call() throws Exception {
    RegistrySchema schema = source.read();
    RegistryClient registry = target.registry();
    String subject = target.subject();
    List<String> problems = PendingSchemas.check(registry, subject, schema);
    String level = registry.level(subject);
    boolean isNew = registry.versions(subject).isEmpty();
    TerminalOutput out = TerminalOutput.standard();
    if (target.cluster.json()) {
      Object json =
          object(
              "subject", subject,
              "newSubject", isNew,
              "compatibility", level,
              "compatible", problems.isEmpty(),
              "problems", problems);
      target.cluster.format().print(json, "");
    } else if (isNew) {
      out.line("%s is valid; %s has no version to compare with".formatted(source.file, subject));
    } else {
      String verdict = problems.isEmpty() ? "compatible" : "incompatible";
      out.line("%s is %s with %s (%s)".formatted(source.file, verdict, subject, level));
      problems.forEach(problem -> out.line("  " + problem));
    }
    return problems.isEmpty() ? 0 : 1;
  }
}
