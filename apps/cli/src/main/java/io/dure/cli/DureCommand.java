package io.dure.cli;

import io.dure.cli.backup.BackupCommand;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.clients.ClientCommand;
import io.dure.cli.cluster.BrokerCommand;
import io.dure.cli.cluster.DoctorCommand;
import io.dure.cli.cluster.StatusCommand;
import io.dure.cli.cluster.UpgradeCommand;
import io.dure.cli.config.ConfigCommand;
import io.dure.cli.config.QuotaCommand;
import io.dure.cli.container.KubernetesCommand;
import io.dure.cli.demo.DemoCommand;
import io.dure.cli.files.ApplyCommand;
import io.dure.cli.files.ExportCommand;
import io.dure.cli.files.PlanCommand;
import io.dure.cli.group.GroupCommand;
import io.dure.cli.group.TransactionCommand;
import io.dure.cli.help.HelpCommand;
import io.dure.cli.help.HelpScreen;
import io.dure.cli.local.RecoverMetadataCommand;
import io.dure.cli.local.StartCommand;
import io.dure.cli.local.UpCommand;
import io.dure.cli.mirror.MirrorCommand;
import io.dure.cli.profile.ProfileCommand;
import io.dure.cli.queue.QueueCommand;
import io.dure.cli.records.ConsumeCommand;
import io.dure.cli.records.PerfCommand;
import io.dure.cli.records.ProduceCommand;
import io.dure.cli.schema.SchemaCommand;
import io.dure.cli.security.AclCommand;
import io.dure.cli.security.AuditCommand;
import io.dure.cli.security.CaCommand;
import io.dure.cli.security.TeamCommand;
import io.dure.cli.security.TokenCommand;
import io.dure.cli.security.UserCommand;
import io.dure.cli.terminal.SelectionHint;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.topic.TopicCommand;
import io.dure.text.PrintableText;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The top-level command. Registers the subcommands and reports their failures. */
@Command(
    name = "dure",
    mixinStandardHelpOptions = true,
    description = "A Kafka-compatible broker cluster.")
public final class DureCommand {
  /** The commands, in the order in which the help lists them. */
  private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

  /** The task of each command, under which the help lists it. */
  private static final Map<String, String> HEADINGS = new HashMap<>();

  static {
    add("Start", "demo", DemoCommand.class);
    add("Start", "up", UpCommand.class);
    add("Start", "start", StartCommand.class);
    add("Start", "profile", ProfileCommand.class);
    add("Write and read", "topic", TopicCommand.class);
    add("Write and read", "produce", ProduceCommand.class);
    add("Write and read", "consume", ConsumeCommand.class);
    add("Write and read", "schema", SchemaCommand.class);
    add("Write and read", "group", GroupCommand.class);
    add("Write and read", "queue", QueueCommand.class);
    add("Write and read", "transaction", TransactionCommand.class);
    add("Operate", "status", StatusCommand.class);
    add("Operate", "doctor", DoctorCommand.class);
    add("Operate", "broker", BrokerCommand.class);
    add("Operate", "client", ClientCommand.class);
    add("Operate", "config", ConfigCommand.class);
    add("Operate", "export", ExportCommand.class);
    add("Operate", "plan", PlanCommand.class);
    add("Operate", "apply", ApplyCommand.class);
    add("Operate", "perf", PerfCommand.class);
    add("Operate", "upgrade", UpgradeCommand.class);
    add("Secure", "user", UserCommand.class);
    add("Secure", "team", TeamCommand.class);
    add("Secure", "acl", AclCommand.class);
    add("Secure", "quota", QuotaCommand.class);
    add("Secure", "token", TokenCommand.class);
    add("Secure", "ca", CaCommand.class);
    add("Secure", "audit", AuditCommand.class);
    add("Copy and recover", "backup", BackupCommand.class);
    add("Copy and recover", "mirror", MirrorCommand.class);
    add("Copy and recover", "recover-metadata", RecoverMetadataCommand.class);
    add("Other", "exercise", WarmUpCommand.class);
    add("Other", "kafka-tool", KafkaToolCommand.class);
    add("Other", "kubernetes", KubernetesCommand.class);
    add("Other", "completion", CompletionCommand.class);
    add("Other", "version", VersionCommand.class);
    add("Other", "help", HelpCommand.class);
  }

  /** The replacement character, which the JVM uses for each byte that is invalid in its locale. */
  private static final char REPLACEMENT_CHARACTER = '\ufffd';

  private DureCommand() {}

  private static void add(String heading, String name, Class<?> command) {
    COMMANDS.put(name, command);
    HEADINGS.put(name, heading);
  }

  /** Returns the task of a top-level command. */
  public static String headingOf(String name) {
    return Objects.requireNonNull(HEADINGS.get(name));
  }

  /**
   * Runs a command line. Returns the exit status: 0 for success, 1 for failure, 2 for a usage
   * error.
   */
  static int run(String[] args, PrintWriter errors) {
    CommandLine line = line(args);
    line.setErr(errors);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    // Group IDs and record values may start with @ and must not be expanded as argument files.
    line.setExpandAtFiles(false);
    line.setParameterExceptionHandler((error, _) -> UsageErrors.report(error));
    line.setExecutionExceptionHandler((failure, command, _) -> {
      String message = "error: " + FailureText.of(failure, () -> RequiredAccess.of(command));
      Stream.concat(message.lines(), SelectionHint.after(message).stream())
          .map(PrintableText::escape)
          .forEach(errors::println);
      return command.getCommandSpec().exitCodeOnExecutionException();
    });
    if (args.length == 0) {
      line.usage(System.out);
      return 2;
    }
    for (String arg : args) {
      if (arg.indexOf(REPLACEMENT_CHARACTER) >= 0) {
        errors.println(
            "error: argument contains characters that are invalid in the current locale: "
                + PrintableText.escape(arg)
                + System.lineSeparator()
                + "Set a UTF-8 locale, for example: export LC_ALL=C.UTF-8");
        return 2;
      }
    }
    int status = line.execute(args);
    Optional<IOException> unwritten = TerminalOutput.standard().failure();
    // A reader such as head may close the pipe early, which is not an error.
    if (unwritten.isPresent() && !StandardStreams.isOutputPipeClosed()) {
      errors.println("error: cannot write to standard output: " + unwritten.get().getMessage());
      return Math.max(status, 1);
    }
    return status;
  }

  /**
   * Returns the parser for the given arguments. Reading the annotations of all commands dominates
   * the run time of a short command, so if the first argument is a command name, only that command
   * is registered. {@code help} and {@code completion} need all commands.
   */
  public static CommandLine line(String... args) {
    var line = new CommandLine(new DureCommand());
    Class<?> named = args.length == 0 ? null : COMMANDS.get(args[0]);
    if (named == null || named == HelpCommand.class || named == CompletionCommand.class) {
      COMMANDS.forEach(line::addSubcommand);
    } else {
      line.addSubcommand(args[0], named);
    }
    HelpScreen.install(line, DureCommand::headingOf);
    provideVersion(line);
    return line;
  }

  /** The standard help options include {@code -V}, but subcommands do not inherit its text. */
  private static void provideVersion(CommandLine command) {
    command.getCommandSpec().versionProvider(new VersionCommand());
    command.getSubcommands().values().forEach(DureCommand::provideVersion);
  }
}
