package io.dure.cli.records;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure topic}: creates, lists, describes, and deletes topics. */
@Command(
    name = "topic",
    mixinStandardHelpOptions = true,
    description = "Create, list, describe, and delete topics.",
    subcommands = {
      TopicCommand.Create.class,
      TopicCommand.ListAll.class,
      TopicCommand.Describe.class,
      TopicCommand.Delete.class
    },
    synopsisSubcommandLabel = "(create | list | describe | delete)")
public final class TopicCommand {
  private static final String NO_SUCH_TOPIC =
      "no such topic: %s; " + DURE + " topic list shows all topics";

  private TopicCommand() {}

  @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a topic.")
  static final class Create implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(
        names = {"-p", "--partitions"},
        paramLabel = "N",
        description = "Number of partitions (default: the cluster's num.partitions).")
    Optional<Integer> partitions = Optional.empty();

    @Option(
        names = {"-r", "--replicas"},
        paramLabel = "N",
        description =
            "Replication factor (default: 3, or the number of brokers if there are fewer).")
    Optional<Short> replicas = Optional.empty();

    @Option(names = "-c", paramLabel = "KEY=VALUE", description = "Topic setting. May be repeated.")
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--if-absent", description = "Do not fail if the topic already exists.")
    boolean ifAbsent;

    @Override
    public RequiredAccess requiredAccess() {
      // The command also describes the topic after creating it.
      return new RequiredAccess(
          cluster,
          List.of(
              RequiredAccess.grant("create topic", name),
              RequiredAccess.grant("describe topic", name)));
    }

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.majorityAdmin()) {
        boolean created = create(admin);
        List<ClusterView.Partition> made = ClusterView.partitions(admin, List.of(name));
        if (cluster.json()) {
          TerminalOutput.standard()
              .line(
                  Json.write(
                      object(
                          "name",
                          name,
                          "created",
                          created,
                          "partitions",
                          ClusterView.partitionMaps(made))));
        } else {
          TerminalOutput.standard()
              .line(
                  (created ? "created " : "already exists: ")
                      + name
                      + " with "
                      + Plural.count(made.size(), "partition")
                      + " and replication factor "
                      + made.getFirst().replicas().size());
        }
        return 0;
      }
    }

    private boolean create(Admin admin) throws ExecutionException, InterruptedException {
      try {
        admin
            .createTopics(List.of(new NewTopic(name, partitions, replicas).configs(configs)))
            .all()
            .get();
        return true;
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof TopicExistsException)) {
          throw failure;
        }
        if (ifAbsent) {
          return false;
        }
        throw new CommandException(
            "topic "
                + name
                + " already exists; see "
                + DURE
                + " topic describe "
                + CommandWords.last(name));
      }
    }
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "List topics.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--internal", description = "Include internal topics.")
    boolean internal;

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.admin()) {
        var names =
            new TreeSet<>(
                admin.listTopics(new ListTopicsOptions().listInternal(internal)).names().get());
        TerminalOutput terminalOutput = TerminalOutput.standard();
        if (cluster.json()) {
          terminalOutput.line(Json.write(names));
        } else {
          names.forEach(terminalOutput::line);
        }
        return 0;
      }
    }
  }

  @Command(
      name = "describe",
      mixinStandardHelpOptions = true,
      description = "Show the leader and replicas of each partition.")
  static final class Describe implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topics to describe.")
    List<String> names = List.of();

    @Override
    public RequiredAccess requiredAccess() {
      return RequiredAccess.to(cluster, AclOperation.DESCRIBE, ResourceType.TOPIC, names);
    }

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.admin()) {
        Set<Integer> silent = cluster.unresponsive().ids();
        List<ClusterView.Partition> partitions =
            described(admin).stream().map(each -> each.without(silent)).toList();
        if (cluster.json()) {
          TerminalOutput.standard()
              .line(
                  Json.write(
                      names.stream()
                          .map(name ->
                              object(
                                  "name",
                                  name,
                                  "partitions",
                                  ClusterView.partitionMaps(
                                      partitions.stream()
                                          .filter(p -> p.topic().equals(name))
                                          .toList())))
                          .toList()));
        } else {
          TerminalOutput.standard()
              .table(
                  List.of("PARTITION", "LEADER", "REPLICAS", "OUT OF SYNC", "REASSIGNING"),
                  rows(partitions));
        }
        return 0;
      }
    }

    private List<ClusterView.Partition> described(Admin admin)
        throws ExecutionException, InterruptedException {
      try {
        return ClusterView.partitions(admin, names);
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw failure;
        }
        Set<String> known =
            admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        throw new CommandException(
            NO_SUCH_TOPIC.formatted(
                names.stream()
                    .filter(name -> !known.contains(name))
                    .collect(Collectors.joining(", "))));
      }
    }

    private static List<List<Cell>> rows(List<ClusterView.Partition> partitions) {
      var rows = new ArrayList<List<Cell>>();
      for (ClusterView.Partition p : partitions) {
        rows.add(
            List.of(
                new Cell(p.topic() + "-" + p.index(), Style.NAME),
                p.leader().map(id -> Cell.of(id)).orElse(new Cell("none", Style.BAD)),
                Cell.of(p.replicas().toString()),
                p.isUnderReplicated()
                    ? new Cell(p.outOfSync().toString(), Style.WARN)
                    : new Cell("-", Style.DIM),
                p.isReassigning() ? Cell.of(p.moving()) : new Cell("-", Style.DIM)));
      }
      return rows;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete topics and all their records.")
  static final class Delete implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topics to delete.")
    List<String> names = List.of();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.majorityAdmin()) {
        new DeletionResult(
                names,
                admin.deleteTopics(Set.copyOf(names)).topicNameValues(),
                failure ->
                    failure instanceof UnknownTopicOrPartitionException
                        ? Optional.of(NO_SUCH_TOPIC)
                        : Optional.empty(),
                name ->
                    RequiredAccess.to(
                        cluster, AclOperation.DELETE, ResourceType.TOPIC, List.of(name)))
            .report(cluster);
        return 0;
      }
    }
  }
}
