package io.dure.cli.group;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DescribedGroup;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import io.dure.text.Units;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure transaction}: shows open transactions and what they block, and aborts them. */
@Command(
    name = "transaction",
    mixinStandardHelpOptions = true,
    description = "List, describe, and abort open transactions.",
    subcommands = {
      TransactionCommand.ListAll.class,
      TransactionCommand.Describe.class,
      TransactionCommand.Abort.class
    },
    synopsisSubcommandLabel = "(list | describe | abort)")
public final class TransactionCommand {
  private TransactionCommand() {}

  /** The options and the lookup of all subcommands. */
  abstract static class Lookup implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Option(
        names = "--max-transaction-timeout",
        paramLabel = "DURATION",
        description =
            "Age from which a transaction without a coordinator is hanging (default: 15m).")
    String maxTimeout = "15m";

    List<OpenTransaction> find(Admin admin) throws ExecutionException, InterruptedException {
      var unexamined = new TreeSet<String>();
      var found = OpenTransaction.all(admin, Units.parseDurationMs(maxTimeout), unexamined);
      if (!unexamined.isEmpty()) {
        TerminalOutput.standardError()
            .line(
                ("warning: %s, such as %s, could not be examined for hanging transactions; this"
                        + " requires a leader and permission to read the topic")
                    .formatted(Plural.count(unexamined.size(), "partition"), unexamined.first()));
      }
      return found;
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List open transactions, oldest first, including hanging ones.")
  static final class ListAll extends Lookup {
    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        List<OpenTransaction> all = find(admin);
        if (cluster.json() || all.isEmpty()) {
          List<GroupView> groups = all.isEmpty() ? List.of() : groups(admin);
          cluster
              .format()
              .print(
                  all.stream().map(it -> Details.of(it, groups)).toList(), "no open transactions");
        } else {
          print(TerminalOutput.standard(), all);
        }
        return 0;
      }
    }
  }

  /** The selection of one transaction. */
  abstract static class OfOne extends Lookup {
    @Parameters(paramLabel = "ID", arity = "0..1", description = "Transactional ID.")
    Optional<String> id = Optional.empty();

    @Option(
        names = "--producer",
        paramLabel = "N",
        description = "Producer ID, for a transaction that is listed without a transactional ID.")
    Optional<Long> producer = Optional.empty();

    OpenTransaction selected(Admin admin) throws ExecutionException, InterruptedException {
      if (id.isPresent() == producer.isPresent()) {
        throw new CommandException("specify either a transactional ID or --producer");
      }
      return find(admin).stream()
          .filter(it -> it.transactionalId().equals(id))
          .filter(it -> producer.orElse(it.producerId()) == it.producerId())
          .findFirst()
          .orElseThrow(() ->
              new CommandException(
                  "%s; %s transaction list shows all open transactions"
                      .formatted(
                          id.map(it -> it + " has no open transaction")
                              .orElse("the producer has no transaction without a transactional ID"),
                          DURE)));
    }
  }

  @Command(
      name = "describe",
      mixinStandardHelpOptions = true,
      description = "Show the partitions of an open transaction, and the groups that it blocks.")
  static final class Describe extends OfOne {
    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        OpenTransaction found = selected(admin);
        if (cluster.json()) {
          TerminalOutput.standard().line(Json.write(Details.of(found, groups(admin))));
        } else {
          describe(TerminalOutput.standard(), found, groups(admin));
        }
        return 0;
      }
    }
  }

  @Command(
      name = "abort",
      mixinStandardHelpOptions = true,
      description = "Abort an open transaction. Its records are discarded, and its producer fails.")
  static final class Abort extends OfOne {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        OpenTransaction found = selected(admin);
        if (found.state().equals(OpenTransaction.UNKNOWN)) {
          throw new CommandException(
              "the transaction may still be committed: it is younger than"
                  + " --max-transaction-timeout, and you may lack the permission to describe its"
                  + " transactional ID");
        }
        if (found.state().equals(TransactionState.PREPARE_COMMIT.toString())) {
          throw new CommandException("the transaction is being committed and cannot be aborted");
        }
        if (!yes) {
          describe(TerminalOutput.standardError(), found, groups(admin));
          Confirmation.require("Abort this transaction and discard its records?");
          if (!firstOffsets(selected(admin))
              .entrySet()
              .containsAll(firstOffsets(found).entrySet())) {
            throw new CommandException("no changes were made; the transaction has ended");
          }
        }
        found.abort(admin);
        cluster
            .format()
            .print(
                object("transactionalId", id, "producerId", found.producerId(), "aborted", true),
                "aborted the transaction of " + id.orElse("producer " + found.producerId()));
        return 0;
      }
    }

    private static Map<TopicPartition, Long> firstOffsets(OpenTransaction transaction) {
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (TopicPartition at : transaction.partitions().keySet()) {
        transaction.firstOffset(at).ifPresent(offset -> offsets.put(at, offset));
      }
      return offsets;
    }
  }

  /** Returns the groups that the user may describe. */
  private static List<GroupView> groups(Admin admin)
      throws ExecutionException, InterruptedException {
    var described = DescribedGroup.read(admin, GroupView.names(admin));
    return GroupView.withOffsets(admin, described.found().values());
  }

  /**
   * @param blockedGroups the groups that have not read past the first offset. Brokers do not know
   *     whether a group uses {@code read_committed}
   */
  record Partition(
      String topic, int partition, Optional<Long> firstOffset, List<String> blockedGroups) {
    static Partition of(TopicPartition at, Optional<Long> first, List<GroupView> groups) {
      Predicate<GroupView.PartitionState> waits =
          it -> it.partition().equals(at) && it.committed().orElse(0L) <= first.orElse(-1L);
      var blocked = groups.stream().filter(it -> it.partitionStates().stream().anyMatch(waits));
      return new Partition(at.topic(), at.partition(), first, blocked.map(GroupView::id).toList());
    }

    List<Cell> cells() {
      return List.of(
          new Cell(topic + "-" + partition, Style.NAME),
          Cell.of(firstOffset),
          Cell.of(blockedGroups.isEmpty() ? "-" : String.join(", ", blockedGroups)));
    }
  }

  record Details(
      Optional<String> transactionalId,
      long producerId,
      String state,
      Optional<Long> ageMs,
      Optional<Long> timeoutMs,
      List<Partition> partitions) {
    static Details of(OpenTransaction it, List<GroupView> groups) {
      var partitions =
          it.partitions().keySet().stream().map(at -> Partition.of(at, it.firstOffset(at), groups));
      return new Details(
          it.transactionalId(),
          it.producerId(),
          it.state(),
          it.ageMs(),
          it.timeoutMs(),
          partitions.toList());
    }
  }

  private static void describe(TerminalOutput output, OpenTransaction it, List<GroupView> groups) {
    print(output, List.of(it));
    output.blank();
    output.table(
        List.of("PARTITION", "FIRST OFFSET", "BLOCKED GROUPS (IF READ_COMMITTED)"),
        Details.of(it, groups).partitions().stream().map(Partition::cells).toList());
  }

  private static void print(TerminalOutput output, List<OpenTransaction> transactions) {
    output.table(
        List.of("TRANSACTIONAL ID", "PRODUCER", "STATE", "AGE", "TIMEOUT", "PARTITIONS"),
        transactions.stream()
            .map(it ->
                List.of(
                    new Cell(it.transactionalId().orElse("-"), Style.NAME),
                    Cell.of(it.producerId()),
                    new Cell(it.state(), it.transactionalId().isEmpty() ? Style.BAD : Style.PLAIN),
                    Cell.of(it.ageMs().map(Units::formatDuration)),
                    Cell.of(it.timeoutMs().map(Units::formatDuration)),
                    Cell.of(it.partitions().size())))
            .toList());
  }
}
