package io.dure.cli.profile;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.Profiles;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.OutputFormat;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.config.ConfigException;
import io.dure.config.file.UserFiles;
import io.dure.text.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure profile}: manages named connection settings. It never connects to a cluster. */
@Command(
    name = "profile",
    mixinStandardHelpOptions = true,
    description = "Save the address and credentials of a cluster under a name.",
    subcommands = {
      ProfileCommand.Create.class,
      ProfileCommand.ListAll.class,
      ProfileCommand.Show.class,
      ProfileCommand.Use.class,
      ProfileCommand.Delete.class
    },
    synopsisSubcommandLabel = "(create | list | show | use | delete)")
public final class ProfileCommand {
  private ProfileCommand() {}

  /** The base class of the subcommands. */
  abstract static sealed class Subcommand implements Callable<Integer> {
    @Option(
        names = {"-o", "--output"},
        paramLabel = "FORMAT",
        description = "Output format: text (default) or json.")
    OutputFormat format = OutputFormat.TEXT;

    @Override
    public Integer call() throws IOException {
      run(new Profiles(System.getenv()));
      return 0;
    }

    abstract void run(Profiles profiles) throws IOException;

    void print(Object json, String text) {
      TerminalOutput.standard().line(format == OutputFormat.JSON ? Json.write(json) : text);
    }
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = "Create a profile from an address, a client file, or both.")
  static final class Create extends Subcommand {
    @Parameters(paramLabel = "NAME", description = "Profile name.")
    String name = "";

    @Option(
        names = {"-b", "--bootstrap"},
        paramLabel = "HOST:PORT",
        description = "Comma-separated list of brokers (default: from --command-config).")
    Optional<String> bootstrap = Optional.empty();

    @Option(
        names = "--command-config",
        paramLabel = "FILE",
        description = "Properties file whose client settings are copied into the profile.")
    Optional<Path> commandConfig = Optional.empty();

    @Option(
        names = "-c",
        paramLabel = "KEY=VALUE",
        description = "Client setting. May be repeated.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--replace", description = "Replace an existing profile with this name.")
    boolean replace;

    @Override
    void run(Profiles profiles) throws IOException {
      Path file = profiles.file(name);
      if (Files.exists(file) && !replace) {
        throw new CommandException(
            "profile " + name + " already exists; add --replace to overwrite it");
      }
      try {
        Map<String, String> merged =
            ProfileSettings.of(
                commandConfig.map(Profiles::read).orElse(Map.of()), settings, bootstrap);
        SettingWarnings.print(ProfileSettings.check(merged, System.getenv()));
        UserFiles.write(file, merged);
      } catch (ConfigException e) {
        throw new CommandException(
            "cannot create the profile%s: %s"
                .formatted(commandConfig.map(it -> " from " + it).orElse(""), e.getMessage()));
      }
      print(
          object("name", name, "file", file.toString()),
          "saved profile %s in %s; select it with --profile %s, or make it the default with %s profile use %s"
              .formatted(name, file, name, DURE, name));
    }
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "List profiles.")
  static final class ListAll extends Subcommand {
    @Override
    void run(Profiles profiles) {
      Optional<String> defaultName = profiles.defaultName();
      var maps = new ArrayList<Map<String, Object>>();
      var rows = new ArrayList<List<Cell>>();
      for (String name : profiles.names()) {
        Map<String, String> settings = profiles.settings(name);
        String bootstrap = settings.getOrDefault(ProfileSettings.BOOTSTRAP, "");
        String protocol = settings.getOrDefault("security.protocol", "PLAINTEXT");
        boolean isDefault = defaultName.equals(Optional.of(name));
        maps.add(
            object(
                "name", name, "bootstrap", bootstrap, "protocol", protocol, "default", isDefault));
        rows.add(
            List.of(
                new Cell(name, Style.NAME),
                Cell.of(bootstrap),
                Cell.of(protocol),
                Cell.of(isDefault ? "yes" : "-")));
      }
      if (format == OutputFormat.JSON || rows.isEmpty()) {
        print(maps, "no profiles; create one with " + DURE + " profile create NAME -b HOST:PORT");
      } else {
        TerminalOutput.standard().table(List.of("PROFILE", "BROKERS", "PROTOCOL", "DEFAULT"), rows);
      }
    }
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Show the settings of a profile, without its credentials.")
  static final class Show extends Subcommand {
    @Parameters(paramLabel = "NAME", description = "Profile name.")
    String name = "";

    @Override
    void run(Profiles profiles) {
      Map<String, String> settings = ProfileSettings.withoutSecrets(profiles.settings(name));
      String file = profiles.file(name).toString();
      print(object("name", name, "file", file, "settings", settings), "# " + file);
      if (format == OutputFormat.TEXT) {
        settings.forEach((key, value) -> TerminalOutput.standard().line(key + "=" + value));
      }
    }
  }

  @Command(
      name = "use",
      mixinStandardHelpOptions = true,
      description = "Set the profile for commands that do not select a cluster.")
  static final class Use extends Subcommand {
    @Parameters(paramLabel = "NAME", arity = "0..1", description = "Profile name.")
    Optional<String> name = Optional.empty();

    @Option(names = "--none", description = "Use no profile by default.")
    boolean none;

    @Override
    void run(Profiles profiles) throws IOException {
      if (name.isPresent() == none) {
        throw new CommandException("specify either a profile name or --none");
      }
      if (name.isPresent()) {
        profiles.setDefault(name.get());
      } else {
        profiles.clearDefault();
      }
      print(
          object("default", name),
          name.map(it -> "the default profile is " + it).orElse("there is no default profile"));
    }
  }

  @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a profile.")
  static final class Delete extends Subcommand {
    @Parameters(paramLabel = "NAME", description = "Profile name.")
    String name = "";

    @Override
    void run(Profiles profiles) throws IOException {
      profiles.delete(name);
      print(object("deleted", List.of(name)), "deleted profile " + name);
    }
  }
}
