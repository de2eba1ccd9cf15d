package io.dure.cli.mirror;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import io.dure.text.Json;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure mirror promote}: makes topics writable once the copy is complete. */
@Command(
    name = "promote",
    defaultValueProvider = DefaultTimeout.OfSwitch.class,
    mixinStandardHelpOptions = true,
    description =
        "Make mirrored topics writable without losing a record: wait until the source is idle and"
            + " the copy is complete, then switch all topics at once.",
    footer = {
      "",
      "After a timeout or Ctrl-C, the promotion continues in the cluster. Run the",
      "command again to wait for it."
    })
final class MirrorPromoteCommand implements Callable<Integer> {
  @Mixin MirrorTarget target = new MirrorTarget();
  @Mixin TopicPatterns topics = new TopicPatterns();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Option(
      names = "--allow-active-groups",
      description =
          "Do not wait for the consumers on the source to stop. They may read records again.")
  boolean allowActiveGroups;

  @Option(
      names = "--accept",
      paramLabel = "CODE[:NAME]",
      description =
          "Promote despite a difference that the command reports; may be repeated. Replaces what the promotion in progress accepts.")
  List<String> accepted = List.of();

  @Option(names = "--cancel", description = "Cancel the promotion in progress; copying continues.")
  boolean cancel;

  @Override
  public Integer call() throws Exception {
    if (cancel) {
      return cancel();
    }
    AdminCalls admin = SwitchProgress.connect(target.cluster);
    MirrorReport mirror = admin.describe(target.name);
    var change =
        new TopicSwitch(
            admin,
            new MirrorAdminRequest.SwitchMirror(
                target.name, topics.patterns, false, allowActiveGroups, accepted),
            mirror,
            TopicPatterns.names(topics.select(mirror)));
    List<String> awaited = TopicPatterns.names(TopicPatterns.readOnly(change.topics()));
    if (change.isComplete()) {
      return report(change, awaited, "already promoted: ");
    }
    if (change.isRequested()) {
      target.messages().line("attached to the promotion of " + MirrorTarget.list("topic", awaited));
    } else {
      confirm(mirror, awaited);
    }
    String continues =
        "the promotion continues in the cluster, and completes as soon as nothing blocks it.\nTo wait for it, run the same command again. To cancel it: "
            + target.command("promote --cancel");
    if (SwitchProgress.await(change, target, continues)) {
      return report(change, awaited, "promoted ");
    }
    if (target.cluster.json()) {
      TerminalOutput.standard().line(Json.write(json(false, awaited, change.report())));
    }
    throw SwitchProgress.timedOut(change, target, continues);
  }

  private int cancel() throws ExecutionException, InterruptedException {
    if (!topics.isAll() || allowActiveGroups || !accepted.isEmpty()) {
      throw new CommandException(
          "--cancel applies to the whole promotion; omit --topics, --accept and --allow-active-groups");
    }
    MirrorAdminRequest.Changed changed =
        target.connect().call(new MirrorAdminRequest.CancelPromotion(target.name));
    target.print(
        changed,
        "canceled the promotion of %s; copying continues"
            .formatted(MirrorTarget.list("topic", changed.topics())));
    return 0;
  }

  private void confirm(MirrorReport mirror, List<String> awaited) throws IOException {
    if (mirror.topics().isEmpty()) {
      throw new CommandException(
          "mirror %s has no topics yet; %s shows why"
              .formatted(target.name, target.command("status")));
    }
    TerminalOutput output = target.messages();
    output.line(
        "Promotion makes %s writable, and ends %s from %s."
            .formatted(
                MirrorTarget.list("topic", awaited),
                topics.isAll() ? "all copying" : "their copying",
                mirror.bootstrap()));
    output.line(
        "It waits until the source's %s have stopped and the copy is complete. Once completed, it cannot be undone."
            .formatted(allowActiveGroups ? "producers" : "producers and consumers"));
    if (mirror.switchPhase().filter(phase -> phase != MirrorPhase.FAILING_OVER).isPresent()) {
      output.line("It replaces the promotion in progress.");
    }
    if (!yes) {
      Confirmation.require("Promote?");
    }
  }

  /** Reports the outcome. A failover also makes topics writable, but may have lost records. */
  private int report(TopicSwitch change, List<String> awaited, String outcome) {
    List<String> promoted =
        TopicPatterns.names(TopicPatterns.inPhase(MirrorPhase.PROMOTED, change.topics()));
    List<String> failedOver =
        TopicPatterns.names(TopicPatterns.inPhase(MirrorPhase.FAILED_OVER, change.topics()));
    if (!failedOver.isEmpty()) {
      String text =
          "a failover, not a promotion, made %s writable; to see what was lost: %s"
              .formatted(MirrorTarget.list("topic", failedOver), target.command("status"));
      if (promoted.isEmpty() || !Collections.disjoint(Set.copyOf(awaited), failedOver)) {
        throw new CommandException(text);
      }
      TerminalOutput.standardError().line("note: " + text);
    }
    String next =
        change.report().finished()
            ? "\nThe mirror watches the source for further writes until you run: "
                + target.command("delete")
            : "";
    target
        .cluster
        .format()
        .print(
            json(true, promoted, change.report()),
            outcome
                + MirrorTarget.list("topic", promoted)
                + StatusText.remaining(change.report(), change.topics()).stream()
                    .map(it -> "\n" + it)
                    .collect(Collectors.joining())
                + "\nRestart the applications with this cluster's address."
                + next);
    var grown = change.report().sync().map(SyncStatus::grown).orElse(List.of());
    if (grown.stream().anyMatch(it -> promoted.contains(it.topic()))) {
      String text = "warning: the source has records that this cluster lacks; see ";
      TerminalOutput.standardError().line(text + target.command("status"));
    }
    return 0;
  }

  private record Result(
      String name,
      boolean promoted,
      List<String> topics,
      List<String> blockers,
      List<MirrorJson.Finding> blockerCodes,
      List<MirrorJson.Finding> remaining,
      Optional<Long> redeliveredRecords) {}

  private Result json(boolean promoted, List<String> names, MirrorReport mirror) {
    Optional<SyncStatus> sync = mirror.sync().filter(_ -> !promoted);
    List<String> blockers = sync.map(SyncStatus::blockers).orElse(List.of());
    var codes = MirrorJson.of(sync.map(SyncStatus::blockerCodes).orElse(List.of()));
    return new Result(
        target.name,
        promoted,
        names,
        blockers,
        codes,
        MirrorJson.of(mirror.remaining()),
        MirrorJson.redelivered(sync.map(SyncStatus::problemCodes).orElse(mirror.remaining())));
  }
}
