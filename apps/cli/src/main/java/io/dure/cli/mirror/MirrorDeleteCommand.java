package io.dure.cli.mirror;

import static io.dure.cli.terminal.StandardStreams.isInteractive;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure mirror delete}: deletes a mirror, or only the copies of some topics. */
@Command(
    name = "delete",
    defaultValueProvider = DefaultTimeout.OfRequest.class,
    mixinStandardHelpOptions = true,
    description =
        "Delete a mirror and its credentials, after a last look for further writes to the source. Writable topics are kept, and the source is not"
            + " changed. With --erase-topics and --topics, erase only those copies and keep the mirror.")
final class MirrorDeleteCommand implements Callable<Integer> {
  private static final long READ_TIMEOUT_MS = 12_000;
  private static final long POLL_MS = 250;

  @Mixin MirrorTarget target = new MirrorTarget();
  @Mixin TopicPatterns topics = new TopicPatterns();

  @Option(
      names = "--erase-topics",
      description =
          "Also erase the topics that are still read-only, and their ACLs. They cannot be restored.")
  boolean eraseTopics;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Override
  public Integer call() throws Exception {
    if (!topics.isAll() && !eraseTopics) {
      throw new CommandException("--topics erases copies, so it requires --erase-topics");
    }
    AdminCalls admin = target.connect();
    MirrorReport mirror = admin.describe(target.name);
    List<String> readOnly = TopicPatterns.names(TopicPatterns.readOnly(topics.select(mirror)));
    boolean hasWritable = readOnly.size() < mirror.topics().size();
    boolean missesWrites =
        topics.isAll()
            && hasWritable
            && (eraseTopics || readOnly.isEmpty())
            && warnOfWrites(admin, mirror);
    if (!yes && (eraseTopics || missesWrites)) {
      if (eraseTopics) {
        target
            .messages()
            .line(
                "This erases the copy of %s. Erased topics cannot be restored."
                    .formatted(MirrorTarget.list("topic", readOnly)));
      }
      Confirmation.require(topics.isAll() ? "Delete mirror " + target.name + "?" : "Erase?");
    }
    var changed =
        admin.call(
            topics.isAll()
                ? new MirrorAdminRequest.DeleteMirror(target.name, eraseTopics)
                : new MirrorAdminRequest.RecoverMirror(
                    target.name, topics.patterns, MirrorRecovery.RECOPY));
    String erased = "erased " + MirrorTarget.list("topic", changed.topics());
    target.print(
        changed,
        topics.isAll()
            ? "deleted mirror " + target.name + (eraseTopics ? " and " + erased : "")
            : erased + "; the mirror copies a selected topic again if the source has it");
    return 0;
  }

  /**
   * Waits for a reading of the source that began after this call, and prints what it found. Returns
   * whether to ask for confirmation. A script needs none for the expected loss of a failover.
   */
  private boolean warnOfWrites(AdminCalls admin, MirrorReport before)
      throws ExecutionException, InterruptedException {
    long startNs = System.nanoTime();
    MirrorReport mirror = before;
    TerminalOutput errors = TerminalOutput.standardError();
    for (long waitedMs = -1;
        mirror.sync().flatMap(SyncStatus::grownAgeMs).orElse(Long.MAX_VALUE) > waitedMs; ) {
      if (waitedMs >= READ_TIMEOUT_MS
          || mirror.paused()
          || mirror.sync().flatMap(SyncStatus::sourceProblem).isPresent()) {
        errors.line(
            "warning: the source cannot be read, so it may have records that this cluster lacks");
        break;
      }
      Thread.sleep(POLL_MS);
      waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
      mirror = admin.describe(target.name);
    }
    mirror.sync().ifPresent(sync -> sync.problems().forEach(it -> errors.line("problem: " + it)));
    List<SyncStatus.Growth> grown = mirror.sync().map(SyncStatus::grown).orElse(List.of());
    new StatusText(errors, mirror).growth(grown).forEach(errors::line);
    List<String> promoted =
        TopicPatterns.names(TopicPatterns.inPhase(MirrorPhase.PROMOTED, mirror.topics()));
    return grown.stream().anyMatch(it -> isInteractive() || promoted.contains(it.topic()));
  }
}
