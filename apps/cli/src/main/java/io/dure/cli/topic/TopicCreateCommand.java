package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingText;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.StorageKeys;
import io.dure.config.TopicKeys;
import io.dure.rpc.ProposedChange;
import io.dure.text.Json;
import io.dure.text.TopicTexts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure topic create}: creates topics, and reports the result for each. */
@Command(name = "create", mixinStandardHelpOptions = true, description = "Create topics.")
final class TopicCreateCommand implements Callable<Integer>, RequiredAccess.Known {

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topics to create.")
  List<String> names = List.of();

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions (default: the cluster's num.partitions).")
  Optional<Integer> partitions = Optional.empty();

  @Option(
      names = {"-r", "--replicas"},
      paramLabel = "N",
      description = {
        "Replication factor (default: 3, or the number of brokers if there are fewer).",
        "2 gives three replicas, unless -c sets min.insync.replicas."
      })
  Optional<Short> replicas = Optional.empty();

  @Option(
      names = "-c",
      paramLabel = "KEY=VALUE",
      description = "Topic setting, such as retention.ms=7d. May be repeated.")
  Map<String, String> configs = new LinkedHashMap<>();

  @Option(
      names = "--if-absent",
      description = "Do not fail if a topic already exists, but warn if it differs.")
  boolean ifAbsent;

  @Override
  public RequiredAccess requiredAccess() {
    return access(names);
  }

  private RequiredAccess access(List<String> topics) {
    // The command also describes a topic after creating it.
    return new RequiredAccess(
        cluster,
        topics.stream()
            .flatMap(name ->
                Stream.of(
                    RequiredAccess.grant("create topic", name),
                    RequiredAccess.grant("describe topic", name)))
            .toList());
  }

  @Override
  public Integer call() throws Exception {
    configs.replaceAll(SettingText::parse);
    List<NewTopic> topics =
        names.stream()
            .distinct()
            .map(name -> new NewTopic(name, partitions, replicas).configs(configs))
            .toList();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      Set<String> before = Topics.names(admin);
      var creations =
          topics.stream()
              .filter(it -> !before.contains(it.name()))
              .map(it -> new ProposedChange.CreateTopic(it.name()));
      SettingWarnings.print(Consequences.warnings(Previews.of(cluster, creations.toList()), false));
      double closedBefore = closedConnections(admin);
      CreateTopicsResult results = admin.createTopics(topics);
      List<String> warnings = SettingWarnings.print(Scope.TOPIC, configs.keySet());
      boolean asksForTwo = asksForTwoReplicas(admin);
      var json = new ArrayList<Map<String, Object>>();
      Set<String> errors = new LinkedHashSet<>();
      for (NewTopic topic : topics) {
        String name = topic.name();
        try {
          boolean created =
              isCreated(
                  Objects.requireNonNull(results.values().get(name)),
                  () -> !before.contains(name) && closedConnections(admin) > closedBefore);
          List<ClusterView.Partition> made = awaitPartitions(admin, name);
          List<String> ofTopic = new ArrayList<>(warnings);
          if (created) {
            int factor = made.getFirst().replicas().size();
            ofTopic.addAll(
                SettingWarnings.print(replicaWarning(name, factor, asksForTwo).stream().toList()));
          } else {
            ofTopic.addAll(SettingWarnings.print(TopicDifferences.of(admin, topic, made)));
          }
          json.add(
              object(
                  "name", name,
                  "created", created,
                  "partitions", ClusterView.partitionMaps(made),
                  "warnings", ofTopic));
          if (!cluster.json()) {
            TerminalOutput.standard()
                .line(
                    "%s %s with %s and replication factor %d"
                        .formatted(
                            created ? "created" : "already exists:",
                            name,
                            Plural.count(made.size(), "partition"),
                            made.getFirst().replicas().size()));
          }
        } catch (ExecutionException failure) {
          errors.add(describe(name, failure));
        }
      }
      if (cluster.json() && !json.isEmpty()) {
        TerminalOutput.standard().line(Json.write(names.size() == 1 ? json.getFirst() : json));
      }
      if (!errors.isEmpty()) {
        throw new CommandException(String.join(System.lineSeparator(), errors));
      }
      return 0;
    }
  }

  /** The client closes the connection of a request that times out, and repeats the request. */
  private static double closedConnections(Admin admin) {
    return admin.metrics().values().stream()
        .filter(it -> it.metricName().name().equals("connection-close-total"))
        .mapToDouble(it -> (Double) it.metricValue())
        .sum();
  }

  /**
   * @param isRepeated whether the topic is new and the request may have been sent twice
   */
  private boolean isCreated(KafkaFuture<Void> result, BooleanSupplier isRepeated)
      throws ExecutionException, InterruptedException {
    try {
      result.get();
      return true;
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof TopicExistsException) {
        boolean isOwn = isRepeated.getAsBoolean();
        if (isOwn || ifAbsent) {
          return isOwn;
        }
      }
      throw failure;
    }
  }

  /**
   * The Admin client drops the message of a successful response, so this reads the cluster's
   * default if the user may.
   */
  private boolean asksForTwoReplicas(Admin admin) throws InterruptedException {
    if (replicas.isPresent()) {
      return replicas.get() == 2;
    }
    return OptionalDetails.brokerSetting(
            admin, StorageKeys.DEFAULT_REPLICATION_FACTOR.key(), OptionalDetails.timeoutMs(cluster))
        .equals(Optional.of("2"));
  }

  /** Returns what has become of a new topic that asked for two replicas, or has two. */
  private Optional<String> replicaWarning(String name, int factor, boolean asksForTwo) {
    if (factor == 3 && asksForTwo) {
      return Optional.of(TopicTexts.thirdReplica(name));
    } else if (factor != 2) {
      return Optional.empty();
    }
    String consequence =
        TopicKeys.MIN_INSYNC_REPLICAS
            .in(configs)
            .map(it ->
                "%s (min.insync.replicas=%d). Three replicas avoid this."
                    .formatted(
                        it == 1 ? "new records are on one disk only" : "writes are rejected", it))
            .orElse(
                "writes are rejected. It gets a third replica when a third broker is available. To keep two, set its min.insync.replicas to 1 (writes then continue on one disk) or to 2.");
    return Optional.of(
        "%s has two replicas: while one is offline, %s".formatted(name, consequence));
  }

  private List<ClusterView.Partition> awaitPartitions(Admin admin, String name)
      throws ExecutionException, InterruptedException {
    return Topics.afterCreation(
        cluster.timeoutMs, () -> ClusterView.partitions(admin, List.of(name)));
  }

  private String describe(String name, ExecutionException failure) {
    if (failure.getCause() instanceof TopicExistsException) {
      return "topic %s already exists; see %s topic describe %s"
          .formatted(name, DURE, CommandWords.last(name));
    }
    return (names.size() == 1 ? "" : name + ": ")
        + FailureText.of(failure, () -> access(List.of(name)))
        + (failure.getCause() instanceof InvalidConfigurationException ? suggestions() : "");
  }

  private String suggestions() {
    List<String> known = Settings.of(Scope.TOPIC).stream().map(Setting::key).toList();
    String similar =
        configs.keySet().stream()
            .filter(key -> !known.contains(key))
            .flatMap(key -> SettingText.similar(key, known).stream())
            .collect(Collectors.joining(", "));
    return similar.isEmpty() ? "" : System.lineSeparator() + "Did you mean " + similar + "?";
  }
}
