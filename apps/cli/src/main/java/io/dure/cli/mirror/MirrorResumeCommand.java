package io.dure.cli.mirror;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Confirmation;
import io.dure.model.MirrorRecovery;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure mirror resume}: resumes a paused mirror and its stopped partitions. */
@Command(
    name = "resume",
    defaultValueProvider = DefaultTimeout.OfRequest.class,
    mixinStandardHelpOptions = true,
    description =
        "Resume a paused mirror and its stopped partitions. A partition stops again if the cause"
            + " persists.")
final class MirrorResumeCommand implements Callable<Integer> {
  @Mixin MirrorTarget target = new MirrorTarget();
  @Mixin TopicPatterns topics = new TopicPatterns();

  @Option(
      names = "--skip-deleted",
      description =
          "Continue at the source's first record if it deleted records before they were copied."
              + " The earlier records of the copy are deleted.")
  boolean skipDeleted;

  @Option(
      names = "--recopy",
      description =
          "Erase the topics and copy them again. Without --topics, applies to the topics that have"
              + " a stopped partition.")
  boolean recopy;

  @Option(names = "--yes", description = "Do not ask for confirmation of --recopy.")
  boolean yes;

  @Override
  public Integer call() throws Exception {
    if (skipDeleted && recopy) {
      throw new CommandException("--skip-deleted and --recopy cannot be used together");
    }
    AdminCalls admin = target.connect();
    MirrorReport mirror = admin.describe(target.name);
    List<String> affected =
        TopicPatterns.names(
            TopicPatterns.readOnly(topics.select(mirror)).stream()
                .filter(topic -> (recopy && !topics.isAll()) || hasStop(topic))
                .toList());
    if (recopy && !yes && !affected.isEmpty()) {
      target
          .messages()
          .line(
              "This erases the copy of %s, including any records that the source no longer has."
                  .formatted(MirrorTarget.list("topic", affected)));
      Confirmation.require("Erase and copy again?");
    }
    List<String> lines = new ArrayList<>();
    if (mirror.paused()) {
      admin.call(MirrorCommand.setPaused(target.name, false));
      lines.add("resumed mirror " + target.name);
    }
    var changed = new Changed(List.of());
    if (!affected.isEmpty()) {
      changed =
          admin.call(
              new MirrorAdminRequest.RecoverMirror(target.name, topics.patterns, recovery()));
      lines.add(outcome(MirrorTarget.list("topic", changed.topics())));
    }
    target.print(
        changed,
        lines.isEmpty()
            ? "nothing to resume: mirror %s is not paused, and no selected partition is stopped"
                .formatted(target.name)
            : String.join("\n", lines));
    return 0;
  }

  private static boolean hasStop(MirrorReport.Topic topic) {
    return topic.partitions().stream().anyMatch(partition -> partition.stop().isPresent());
  }

  private MirrorRecovery recovery() {
    if (recopy) {
      return MirrorRecovery.RECOPY;
    }
    return skipDeleted ? MirrorRecovery.SKIP_DELETED : MirrorRecovery.RETRY;
  }

  private String outcome(String changed) {
    return switch (recovery()) {
      case RETRY ->
          "resumed the stopped partitions of %s; they stop again if the cause persists"
              .formatted(changed);
      case SKIP_DELETED ->
          "resumed the stopped partitions of %s at the source's first record".formatted(changed);
      case RECOPY -> "erased %s; copying starts again".formatted(changed);
    };
  }
}
