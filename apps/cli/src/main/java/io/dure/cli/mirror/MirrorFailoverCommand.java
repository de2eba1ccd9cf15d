package io.dure.cli.mirror;

import static io.dure.text.Json.object;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorRow;
import io.dure.rpc.MirrorState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure mirror failover}: makes topics writable without contacting the source. */
@Command(
    name = "failover",
    defaultValueProvider = DefaultTimeout.OfSwitch.class,
    mixinStandardHelpOptions = true,
    description =
        "Make mirrored topics writable when the source is gone. Records that have not been copied"
            + " are lost, and open transactions are aborted.",
    footer = {"", "After a failover, the command shows its result again."})
final class MirrorFailoverCommand implements Callable<Integer> {
  @Mixin MirrorTarget target = new MirrorTarget();
  @Mixin TopicPatterns topics = new TopicPatterns();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Override
  public Integer call() throws Exception {
    AdminCalls admin = SwitchProgress.connect(target.cluster);
    MirrorReport before = admin.describe(target.name);
    var change =
        new TopicSwitch(
            admin,
            new MirrorAdminRequest.SwitchMirror(
                target.name, topics.patterns, true, false, List.of()),
            before,
            TopicPatterns.names(topics.select(before)));
    boolean wasComplete = change.isComplete();
    List<String> expectedLoss = List.of();
    if (!wasComplete) {
      if (!change.isRequested()) {
        List<MirrorReport.Topic> readOnly = TopicPatterns.readOnly(change.topics());
        expectedLoss = FailoverLoss.of(before, readOnly).records();
        confirm(before, readOnly, expectedLoss);
      }
      String continues =
          "the failover continues in the cluster, and cannot be canceled. It needs a leader for every partition.\nTo wait for it and see what was lost, run the same command again.";
      if (!SwitchProgress.await(change, target, continues)) {
        throw SwitchProgress.timedOut(change, target, continues);
      }
    }
    List<MirrorReport.Topic> failedOver =
        TopicPatterns.inPhase(MirrorPhase.FAILED_OVER, change.topics());
    FailoverLoss loss = FailoverLoss.of(before, failedOver);
    Map<String, Object> json =
        object("name", target.name, "topics", TopicPatterns.names(failedOver));
    json.putAll(loss.asMap());
    json.put("redeliveredRecords", MirrorJson.redelivered(change.report().remaining()));
    json.put("remaining", MirrorJson.of(change.report().remaining()));
    target
        .cluster
        .format()
        .print(
            json,
            String.join(
                "\n", outcome(change.report(), failedOver, loss, expectedLoss, wasComplete)));
    return 0;
  }

  private static List<String> outcome(
      MirrorReport mirror,
      List<MirrorReport.Topic> failedOver,
      FailoverLoss loss,
      List<String> expectedLoss,
      boolean wasComplete) {
    if (failedOver.isEmpty()) {
      return List.of("no topic needed a failover: none of the selected topics is read-only");
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        (wasComplete ? "already failed over: " : "failed over ")
            + MirrorTarget.list("topic", TopicPatterns.names(failedOver)));
    lines.addAll(loss.recordsAfter(expectedLoss));
    lines.addAll(loss.transactions());
    lines.addAll(StatusText.remaining(mirror, failedOver));
    lines.add(
        "Restart the applications with this cluster's address, and keep them from using the source.");
    return lines;
  }

  private void confirm(
      MirrorReport mirror, List<MirrorReport.Topic> readOnly, List<String> expectedLoss)
      throws IOException {
    TerminalOutput output = target.messages();
    output.line(
        "Failover makes %s writable without contacting %s, and aborts open transactions. It cannot be undone."
            .formatted(
                MirrorTarget.list("topic", TopicPatterns.names(readOnly)), mirror.bootstrap()));
    expectedLoss.forEach(output::line);
    mirror.sync().ifPresent(sync -> StatusText.problems(sync, "problem: ").forEach(output::line));
    if (isSourceReachable(mirror)) {
      TerminalOutput.standardError()
          .line(
              "warning: the source is still reachable, and its clients can continue to write to it. To switch without losing records: "
                  + target.command("promote"));
    }
    if (!yes) {
      Confirmation.require("Fail over?");
    }
  }

  /**
   * The coordinator reads the source less often than the leaders, so they notice a failure first.
   */
  private static boolean isSourceReachable(MirrorReport mirror) {
    return MirrorRow.of(mirror)
            .map(it -> it.summary().state())
            .anyMatch(it -> !it.isWritable() && it != MirrorState.WAITING)
        && !mirror.paused()
        && mirror
            .sync()
            .filter(it -> it.sourceProblem().isEmpty() && it.contactAgeMs().isPresent())
            .isPresent();
  }
}
