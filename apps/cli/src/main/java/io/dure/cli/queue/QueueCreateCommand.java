package io.dure.cli.queue;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.admin.DeadLetterSetup;
import io.dure.admin.Position;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.OwnPermissions;
import io.dure.cli.client.Positions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.config.ShareGroupKeys;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.text.Json;
import io.dure.text.ShellWord;
import io.dure.text.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure queue create}: sets up a share group with its settings and its dead-letter topic. */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = "Create a queue with a dead-letter topic, or change the settings of a queue.")
final class QueueCreateCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final String ENABLE = "errors.deadletterqueue.group.enable";

  @Mixin ClusterOptions cluster = new ClusterOptions();
  @Mixin QueueSettingOptions options = new QueueSettingOptions();
  @Mixin Consequences consequences = new Consequences();

  @Parameters(paramLabel = "GROUP", description = QueueCommand.GROUP)
  String group = "";

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      split = ",",
      description = "Topics that the queue reads. Required for a new queue.")
  List<String> topics = List.of();

  /** The dead-letter topic to set up, once it is known. */
  private Optional<String> deadLetterTopic = Optional.empty();

  @Override
  public RequiredAccess requiredAccess() {
    var wanted = new ArrayList<>(List.of(Item.onGroup(AclOperation.ALTER_CONFIGS, group)));
    wanted.addAll(ShareGroups.toStart(group, topics));
    if (!options.noDeadLetters) {
      String topic =
          deadLetterTopic
              .or(() -> options.deadLetterTopic)
              .orElse(DeadLetterSetup.DEFAULT.defaultTopic(group));
      Stream.of(AclOperation.CREATE, AclOperation.WRITE, AclOperation.ALTER_CONFIGS)
          .forEach(it -> wanted.add(Item.onTopic(it, topic)));
    }
    return RequiredAccess.missing(cluster, wanted);
  }

  @Override
  public Integer call() throws Exception {
    options.warnOfMissingUnits(TerminalOutput.standardError()::line);
    try (Admin admin = cluster.connection().majorityAdmin()) {
      boolean isNew = ShareGroups.find(admin, group).isEmpty();
      if (isNew) {
        ShareGroups.requireNoConsumerGroup(admin, group);
        if (topics.isEmpty()) {
          throw new CommandException(
              "queue " + group + " does not exist yet; name the topics that it reads with --topic");
        }
      }
      Set<String> started = ShareGroups.lags(ShareGroups.offsets(admin, group)).keySet();
      List<String> added = topics.stream().filter(it -> !started.contains(it)).distinct().toList();
      List<TopicPartition> fresh = ShareGroups.partitions(admin, added);
      if (options.start.isPresent() && added.isEmpty()) {
        warn(
            "--start applies only to topics that are new to the queue; %s queue reset moves it in the others"
                .formatted(DURE));
      }
      Map<String, String> settings = new TreeMap<>(ShareGroups.overrides(admin, group));
      if (!configure(admin, settings, started, added)) {
        return 0;
      }
      if (!fresh.isEmpty()) {
        Position start =
            QueueSettingOptions.position(
                settings.getOrDefault(ShareGroups.OFFSET_RESET, "earliest"),
                System.currentTimeMillis());
        // If the group has members, the setting determines the start when they first fetch.
        ShareGroups.start(admin, group, Positions.resolve(admin, start, fresh));
      }
      show(isNew, settings);
      return 0;
    }
  }

  /**
   * Stores the settings. Returns false for a dry run.
   *
   * @param settings the group's own settings, to which the changes are applied
   * @param started the topics that the queue already reads
   * @param added the topics that are new to it
   */
  private boolean configure(
      Admin admin, Map<String, String> settings, Set<String> started, List<String> added)
      throws ExecutionException, InterruptedException, IOException {
    DeadLetterSetup setup = ShareGroups.deadLetterSetup(admin, cluster.timeoutMs);
    Map<String, String> changes = options.changes(group, settings, setup);
    settings.putAll(changes);
    deadLetterTopic =
        Optional.ofNullable(settings.get(QueueSettingOptions.DEAD_LETTER_TOPIC))
            .filter(name -> !name.isEmpty());
    Optional<String> author =
        ShareGroupKeys.DEAD_LETTER_AUTHOR
            .in(settings)
            .flatMap(Author::parse)
            .map(it -> AclText.user(it.principal()));
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    if (deadLetterTopic.isPresent()) {
      if (topics.contains(deadLetterTopic.get())) {
        throw new CommandException(setup.rejection(deadLetterTopic.get(), topics).orElseThrow());
      }
      // Repeating the whole command makes its user the author, which replaces a deleted one.
      if (author.isPresent()
          && !topics.isEmpty()
          && topics.containsAll(started)
          && OwnPermissions.hasAll(
              cluster, DeadLetterSetup.permissionsOfAuthor(settings, topics))) {
        changes.put(QueueSettingOptions.DEAD_LETTER_TOPIC, deadLetterTopic.get());
      }
    }
    var required =
        new ArrayList<Item>(added.isEmpty() ? List.of() : ShareGroups.toStart(group, added));
    boolean setsAuthor = changes.keySet().stream().anyMatch(DeadLetterSetup::setsAuthor);
    if (setsAuthor) {
      required.addAll(DeadLetterSetup.permissionsOfAuthor(settings, started));
      settings.remove(ShareGroupKeys.DEAD_LETTER_AUTHOR.key());
    }
    OwnPermissions.require(cluster, required);
    // An invalid setting must not leave a topic behind.
    Map<String, String> others = new TreeMap<>(changes);
    others.remove(QueueSettingOptions.DEAD_LETTER_TOPIC);
    alter(admin, resource, others, true);
    Map<String, Optional<String>> proposed = new TreeMap<>();
    changes.forEach((key, value) -> proposed.put(key, Optional.of(value)));
    if (!consequences.review(
        cluster, List.of(new ProposedChange.ConfigureGroup(group, proposed)))) {
      return false;
    }
    if (deadLetterTopic.isPresent()) {
      if (setsAuthor && author.isPresent() && !author.equals(cluster.settings().loginName())) {
        warn(
            "dead letters will be written with the permissions of this command's user instead of those of "
                + author.get());
      }
      enable(admin, deadLetterTopic.get());
    }
    alter(admin, resource, changes, false);
    return true;
  }

  private static void warn(String text) {
    SettingWarnings.print(List.of(text));
  }

  private static void enable(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    Map<String, String> enabled = Map.of(ENABLE, "true");
    if (!Topics.names(admin).contains(topic)) {
      try {
        var created = new NewTopic(topic, Optional.empty(), Optional.empty()).configs(enabled);
        admin.createTopics(List.of(created)).all().get();
        return;
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof TopicExistsException)) {
          throw failure;
        }
      }
    }
    alter(admin, new ConfigResource(ConfigResource.Type.TOPIC, topic), enabled, false);
  }

  private static void alter(
      Admin admin, ConfigResource resource, Map<String, String> settings, boolean validateOnly)
      throws ExecutionException, InterruptedException {
    if (settings.isEmpty()) {
      return;
    }
    List<AlterConfigOp> changes =
        settings.entrySet().stream()
            .map(it -> new ConfigEntry(it.getKey(), it.getValue()))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    admin
        .incrementalAlterConfigs(
            Map.of(resource, changes), new AlterConfigsOptions().validateOnly(validateOnly))
        .all()
        .get();
  }

  private void show(boolean isNew, Map<String, String> settings) {
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(object("id", group, "created", isNew, "settings", settings)));
      return;
    }
    output.line((isNew ? "created queue " : "updated queue ") + group);
    settings.forEach((key, value) -> output.line("  " + key + "=" + Units.format(key, value)));
    if (isNew) {
      output.line(
          "To start a worker: %s consume %s%s --queue=%s --exec COMMAND"
              .formatted(
                  DURE,
                  cluster.selectionOptions(),
                  String.join(" ", topics),
                  ShellWord.quote(group)));
    }
  }
}
