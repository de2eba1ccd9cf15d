package io.dure.cli.config;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.RecordLoss;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.TopicNames;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingText;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.config.NodeKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.rpc.Consequence;
import io.dure.security.AclOperation;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code dure config}: shows and changes the settings of topics, brokers, groups and client
 * metrics.
 */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "View and change the settings of topics, brokers, groups, and client metrics.",
    subcommands = {
      ConfigCommand.ListAll.class,
      ConfigCommand.Describe.class,
      ConfigCommand.Set.class,
      ConfigCommand.Unset.class
    },
    synopsisSubcommandLabel = "(list | describe | set | unset)")
public final class ConfigCommand {
  private static final String KINDS = "Resource type: topic, broker, group, or client-metrics.";
  private static final String NAMES =
      "Topic, group, or subscription name. For brokers, a broker ID or 'all'.";

  private ConfigCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List all available settings with their defaults and descriptions.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "KIND", arity = "0..1", description = KINDS)
    Optional<String> kind = Optional.empty();

    @Override
    public Integer call() throws Exception {
      List<ConfigTarget.Kind> kinds =
          kind.map(word -> List.of(ConfigTarget.kind(word)))
              .orElseGet(() -> List.of(ConfigTarget.Kind.values()));
      try (Admin admin = cluster.connection().admin()) {
        Map<String, Object> all = new LinkedHashMap<>();
        TerminalOutput terminalOutput = TerminalOutput.standard();
        for (ConfigTarget.Kind each : kinds) {
          Optional<ConfigTarget> example = ConfigTarget.example(each, admin);
          List<ConfigView> views =
              example.isPresent() ? ConfigView.read(admin, example.get()) : List.of();
          all.put(each.word(), views.stream().map(ListAll::documented).toList());
          if (!cluster.json()) {
            show(terminalOutput, each, views);
          }
        }
        if (cluster.json()) {
          terminalOutput.line(Json.write(all));
        }
        return 0;
      }
    }

    private static Map<String, Object> documented(ConfigView view) {
      return object(
          "key", view.key(),
          "default", defaultValue(view),
          "fixed", view.isReadOnly(),
          "text", view.text());
    }

    private static String defaultValue(ConfigView view) {
      return view.isDefault() ? view.value() : view.fallback().orElse("");
    }

    private static void show(
        TerminalOutput terminalOutput, ConfigTarget.Kind kind, List<ConfigView> views) {
      terminalOutput.line(terminalOutput.style(Style.BOLD, kind.word() + " settings"));
      if (views.isEmpty()) {
        terminalOutput.line(
            "topic settings are listed once a topic exists; for their defaults, see the"
                + " broker settings (log.*)");
      }
      List<List<Cell>> rows = new ArrayList<>();
      for (ConfigView view : views) {
        rows.add(
            List.of(
                new Cell(view.key(), Style.NAME),
                Cell.of(SettingText.withUnit(view.key(), defaultValue(view))),
                new Cell(view.isReadOnly() ? "read-only" : "dynamic", Style.DIM),
                Cell.of(view.text())));
      }
      terminalOutput.table(List.of("SETTING", "DEFAULT", "UPDATE MODE", "DESCRIPTION"), rows);
      terminalOutput.blank();
    }
  }

  @Command(
      name = "describe",
      mixinStandardHelpOptions = true,
      description = "Show the effective settings of a resource and their sources.")
  static final class Describe implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "KIND", description = KINDS)
    String kind = "";

    @Parameters(index = "1", paramLabel = "NAME", description = NAMES)
    String name = "";

    @Option(names = "--set-only", description = "Omit settings that have their default value.")
    boolean setOnly;

    @Override
    public RequiredAccess requiredAccess() {
      return ConfigTarget.of(kind, name).access(cluster, AclOperation.DESCRIBE_CONFIGS);
    }

    @Override
    public Integer call() throws Exception {
      ConfigTarget target = ConfigTarget.of(kind, name);
      try (Admin admin = cluster.connection().admin()) {
        List<ConfigView> views =
            ConfigView.read(admin, target).stream()
                .filter(view -> !setOnly || !view.isDefault())
                .toList();
        List<List<Cell>> rows = new ArrayList<>();
        for (ConfigView view : views) {
          rows.add(
              List.of(
                  new Cell(view.key(), Style.NAME),
                  new Cell(
                      SettingText.withUnit(view.key(), view.value()),
                      view.isDefault() ? Style.PLAIN : Style.BOLD),
                  new Cell(view.origin(), view.isDefault() ? Style.DIM : Style.PLAIN),
                  new Cell(
                      SettingText.withUnit(view.key(), view.fallback().orElse("")), Style.DIM)));
        }
        TerminalOutput terminalOutput = TerminalOutput.standard();
        if (cluster.json()) {
          terminalOutput.line(Json.write(views.stream().map(ConfigView::asMap).toList()));
        } else if (views.isEmpty()) {
          terminalOutput.line(target + " has no overrides");
        } else {
          terminalOutput.table(List.of("SETTING", "VALUE", "SOURCE", "DEFAULT"), rows);
        }
        return 0;
      }
    }
  }

  /**
   * Changes the settings of one resource atomically: if any change is rejected, none is applied.
   */
  abstract static sealed class AlterCommand implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "KIND", description = KINDS)
    String kind = "";

    @Parameters(index = "1", paramLabel = "NAME", description = NAMES)
    String name = "";

    @Mixin TopicNames topics = new TopicNames();

    @Mixin Consequences consequences = new Consequences();

    /** The past participle of the change, for the output. */
    abstract String verb();

    abstract List<String> arguments();

    abstract AlterConfigOp change(String arguments);

    @Override
    public RequiredAccess requiredAccess() {
      return ConfigTarget.of(kind, name).access(cluster, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public Integer call() throws Exception {
      ConfigTarget target = ConfigTarget.of(kind, name);
      List<AlterConfigOp> changes = arguments().stream().map(this::change).toList();
      boolean isTopic = target.kind() == ConfigTarget.Kind.TOPIC;
      if (topics.isRegex && !isTopic) {
        throw new CommandException("--regex applies only to topics");
      }
      try (Admin admin = cluster.connection().majorityAdmin()) {
        List<String> names =
            isTopic ? topics.resolve(admin, List.of(name)) : List.of(target.name());
        // Unknown targets and keys are reported before anything is changed.
        Example example = Example.read(admin, new ConfigTarget(target.kind(), names.getFirst()));
        requireKnown(example, changes);
        if (topics.isRegex) {
          TerminalOutput.standardError()
              .line(
                  "matched "
                      + Plural.count(names.size(), "topic")
                      + ": "
                      + String.join(", ", names));
        }
        List<Consequence> preview =
            Previews.of(cluster, target.proposals(names, Previews.settings(changes)));
        Map<String, RecordLoss> losses = RecordLoss.byTopic(preview);
        List<String> lasting = consequences.warnings(preview);
        if (topics.isRegex || consequences.isDryRun() || !lasting.isEmpty()) {
          alter(admin, target.kind(), names, changes, true); // a rejected change loses nothing
        }
        List<String> warnings = new ArrayList<>(lasting);
        List<String> keys =
            changes.stream()
                .filter(change -> change.opType() == OpType.SET)
                .map(change -> change.configEntry().name())
                .toList();
        warnings.addAll(SettingWarnings.print(target.kind().scope(), keys));
        warnings.addAll(SettingWarnings.print(example.unknownListeners(keys)));
        if (example.isTopicOfDure()) {
          warnings.addAll(SettingWarnings.print(OverwrittenSettings.of(cluster, names, changes)));
        }
        Map<String, Object> json =
            object(
                "target",
                target.toString(),
                verb(),
                arguments(),
                "warnings",
                warnings,
                "recordLoss",
                losses);
        if (topics.isRegex) {
          json.put("topics", names);
        }
        if (!consequences.confirm(cluster, lasting, json)) {
          return 0;
        }
        alter(admin, target.kind(), names, changes, false);
        String changed = topics.isRegex ? Plural.count(names.size(), "topic") : target.toString();
        cluster
            .format()
            .print(json, verb() + " for " + changed + ": " + String.join(" ", arguments()));
        return 0;
      }
    }

    private void alter(
        Admin admin,
        ConfigTarget.Kind type,
        List<String> names,
        List<AlterConfigOp> changes,
        boolean validateOnly)
        throws InterruptedException {
      var request = new LinkedHashMap<ConfigResource, Collection<AlterConfigOp>>();
      names.forEach(each -> request.put(new ConfigTarget(type, each).resource(), changes));
      var results =
          admin
              .incrementalAlterConfigs(
                  request, new AlterConfigsOptions().validateOnly(validateOnly))
              .values();
      var failures = new TreeMap<String, Throwable>();
      for (var each : results.entrySet()) {
        try {
          each.getValue().get();
        } catch (ExecutionException failure) {
          failures.put(
              each.getKey().name(), Objects.requireNonNullElse(failure.getCause(), failure));
        }
      }
      if (failures.isEmpty()) {
        return;
      }
      Throwable first = failures.firstEntry().getValue();
      String message =
          FailureText.of(
              first,
              () ->
                  new ConfigTarget(type, failures.firstKey())
                      .access(cluster, AclOperation.ALTER_CONFIGS));
      if (topics.isRegex) {
        message = "failed for %s: %s".formatted(Plural.list("topic", failures.keySet()), message);
      }
      if (!validateOnly && failures.size() < names.size()) {
        message += "\nThe other topics were changed.";
      } else if (first instanceof InvalidConfigurationException
          || first instanceof InvalidRequestException) {
        message +=
            "\nNo changes were made. %s config list %s describes each setting."
                .formatted(DURE, type.word());
      } else if (validateOnly) {
        message += "\nNo changes were made.";
      }
      throw new CommandException(message);
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Override settings. If any value is rejected, none is applied.")
  static final class Set extends AlterCommand {
    @Parameters(
        index = "2..*",
        arity = "1..*",
        paramLabel = "KEY=VALUE",
        description =
            "Settings to override. Durations and sizes accept units, as in retention.ms=7d.")
    List<String> settings = List.of();

    @Override
    String verb() {
      return "set";
    }

    @Override
    List<String> arguments() {
      return settings;
    }

    @Override
    AlterConfigOp change(String setting) {
      int equals = setting.indexOf('=');
      if (equals < 1) {
        throw new CommandException("expected KEY=VALUE, but got " + setting);
      }
      String key = setting.substring(0, equals);
      return new AlterConfigOp(
          new ConfigEntry(key, SettingText.parse(key, setting.substring(equals + 1))), OpType.SET);
    }
  }

  @Command(
      name = "unset",
      mixinStandardHelpOptions = true,
      description = "Remove overrides, so that the defaults apply.")
  static final class Unset extends AlterCommand {
    @Parameters(
        index = "2..*",
        arity = "1..*",
        paramLabel = "KEY",
        description = "Settings to reset.")
    List<String> keys = List.of();

    @Override
    String verb() {
      return "unset";
    }

    @Override
    List<String> arguments() {
      return keys;
    }

    @Override
    AlterConfigOp change(String key) {
      return new AlterConfigOp(new ConfigEntry(key, null), OpType.DELETE);
    }
  }

  /** The settings of the target before a change; for all brokers, those of one broker. */
  private record Example(ConfigTarget target, List<ConfigView> views) {
    static Example read(Admin admin, ConfigTarget target) throws Exception {
      boolean allBrokers = target.kind() == ConfigTarget.Kind.BROKER && target.name().isEmpty();
      ConfigTarget example =
          allBrokers
              ? ConfigTarget.example(ConfigTarget.Kind.BROKER, admin).orElse(target)
              : target;
      return new Example(example, ConfigView.read(admin, example));
    }

    /** Kafka lacks this setting, and logs an error if it receives a request of Dure. */
    boolean isTopicOfDure() {
      return target.kind() == ConfigTarget.Kind.TOPIC
          && views.stream().anyMatch(view -> view.key().equals(TopicKeys.DURABILITY.key()));
    }

    /** Returns a warning for each key that names a listener that the broker does not have. */
    List<String> unknownListeners(List<String> keys) {
      List<String> prefixes =
          views.stream()
              .filter(view -> view.key().equals(NodeKeys.LISTENERS.key()))
              .flatMap(view -> Stream.of(view.value().toLowerCase(Locale.ROOT).split(",")))
              .map(listener -> listener.contains("://") ? listener.split("://")[0] : "plaintext")
              .map(name -> Setting.LISTENER_PREFIX + name.strip() + ".")
              .toList();
      return keys.stream()
          .filter(key -> key.startsWith(Setting.LISTENER_PREFIX))
          .filter(key -> prefixes.stream().noneMatch(key::startsWith))
          .map(key -> "%s has no effect on %s, which has no such listener".formatted(key, target))
          .toList();
    }
  }

  private static void requireKnown(Example example, List<AlterConfigOp> changes) {
    ConfigTarget target = example.target();
    List<String> known = example.views().stream().map(ConfigView::key).toList();
    for (AlterConfigOp change : changes) {
      String key = change.configEntry().name();
      // A broker describes a setting for one listener only after it has been set. After a
      // downgrade, it does not describe the settings of this release, which must then be removed.
      boolean mayBeUndescribed =
          (key.startsWith(Setting.LISTENER_PREFIX) || change.opType() == OpType.DELETE)
              && Settings.find(target.kind().scope(), key).isPresent();
      String inMs =
          key.replaceFirst("^(log\\.(retention|roll|roll\\.jitter))\\.(hours|minutes)$", "$1.ms");
      if (!inMs.equals(key) && known.contains(inMs)) {
        throw new CommandException(
            key + " is read only at startup; use " + inMs + ", which accepts values such as 1h");
      }
      if (!known.contains(key) && !mayBeUndescribed) {
        List<String> similar = SettingText.similar(key, known);
        String suggestion =
            similar.isEmpty() ? "" : " (did you mean " + String.join(", ", similar) + "?)";
        throw new CommandException(
            ("unknown %s setting %s%s; " + DURE + " config list %s lists all settings")
                .formatted(target.kind().word(), key, suggestion, target.kind().word()));
      }
    }
  }
}
