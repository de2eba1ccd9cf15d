package io.dure.cli.queue;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.AdminRequest.RemedyRecord;
import io.dure.rpc.QueuedRecord.Remedy;
import io.dure.text.Json;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure queue retry}, {@code skip} and {@code reject}: change one pending record. */
abstract class QueueRemedyCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = QueueCommand.GROUP)
  String group = "";

  @Option(names = "--topic", required = true, paramLabel = "NAME", description = "Record's topic.")
  String topic = "";

  @Option(names = "--partition", required = true, paramLabel = "N", description = "Its partition.")
  int partition;

  @Option(names = "--offset", required = true, paramLabel = "N", description = "Its offset.")
  long offset;

  @Option(
      names = "--force",
      description = "End the lock of a worker that holds the record. The worker is not stopped.")
  boolean force;

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster,
        List.of(
            RequiredAccess.grant("read group", group), RequiredAccess.grant("read topic", topic)));
  }

  int apply(Remedy remedy, String result) throws ExecutionException, InterruptedException {
    if (partition < 0 || offset < 0) {
      throw new CommandException("--partition and --offset must not be negative");
    }
    cluster
        .connection()
        .dureAdmin()
        .call(new RemedyRecord(group, topic, partition, offset, remedy, force));
    var json = object("group", group, "topic", topic, "partition", partition, "offset", offset);
    json.put("remedy", remedy.name());
    TerminalOutput.standard()
        .line(
            cluster.json()
                ? Json.write(json)
                : "%s-%d offset %d %s".formatted(topic, partition, offset, result));
    return 0;
  }

  @Command(
      name = "retry",
      mixinStandardHelpOptions = true,
      description = "End a record's retry delay or delivery time now.")
  static final class Retry extends QueueRemedyCommand {
    @Override
    public Integer call() throws Exception {
      return apply(Remedy.RETRY, "is due now; key order still applies if the queue has it");
    }
  }

  @Command(
      name = "skip",
      mixinStandardHelpOptions = true,
      description = "Complete a record without delivering it or writing a dead letter.")
  static final class Skip extends QueueRemedyCommand {
    @Option(names = "--yes", description = "Confirm that the record will not be processed.")
    boolean yes;

    @Override
    public Integer call() throws Exception {
      if (!yes) {
        throw new CommandException(
            "the record was not skipped; add --yes to confirm. A skipped record is never delivered"
                + " and cannot be redriven; queue reject keeps it as a dead letter.");
      }
      return apply(Remedy.SKIP, "was skipped");
    }
  }

  @Command(
      name = "reject",
      mixinStandardHelpOptions = true,
      description = "Send a record to the queue's dead letters.")
  static final class Reject extends QueueRemedyCommand {
    @Override
    public Integer call() throws Exception {
      return apply(Remedy.REJECT, "was rejected, and becomes a dead letter");
    }
  }
}
