package io.dure.cli.mirror;

import io.dure.cli.terminal.CommandException;
import io.dure.model.MirrorOptions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select what is copied from the source. */
final class SelectionOptions {
  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      description =
          "Topics to copy, as a regular expression for the whole name; may be repeated (default:"
              + " all).")
  List<String> topics = List.of();

  @Option(
      names = "--exclude",
      paramLabel = "PATTERN",
      description = "Topics not to copy; may be repeated. '' excludes none.")
  List<String> excluded = List.of();

  @Option(
      names = "--groups",
      paramLabel = "PATTERN",
      description = "Groups whose offsets are copied; may be repeated (default: all).")
  List<String> groups = List.of();

  @Option(names = "--acls", negatable = true, description = "Copy ACLs (default: yes).")
  Optional<Boolean> acls = Optional.empty();

  @Option(
      names = "--wide-acls",
      negatable = true,
      description =
          "Copy ACLs unchanged, including those that also apply to other topics and groups of this"
              + " cluster, and those for transactional IDs.")
  Optional<Boolean> wideAcls = Optional.empty();

  @Option(
      names = "--stop-on-deleted",
      negatable = true,
      description = "Stop a partition if the source deletes records before they are copied.")
  Optional<Boolean> stopOnDeleted = Optional.empty();

  boolean isGiven() {
    return !(topics.isEmpty()
        && excluded.isEmpty()
        && groups.isEmpty()
        && acls.isEmpty()
        && wideAcls.isEmpty()
        && stopOnDeleted.isEmpty());
  }

  /** Returns {@code base} with the values of the options that are given. */
  MirrorOptions applyTo(MirrorOptions base) {
    boolean copyAcls = acls.orElse(base.copyAcls());
    if (!copyAcls && wideAcls.orElse(false)) {
      throw new CommandException("--no-acls and --wide-acls exclude each other");
    }
    return new MirrorOptions(
        topics.isEmpty() ? base.topics() : topics,
        excluded.isEmpty()
            ? base.excludedTopics()
            : excluded.stream().filter(it -> !it.isEmpty()).toList(),
        groups.isEmpty() ? base.groups() : groups,
        copyAcls,
        base.bytesPerSecond(),
        copyAcls && wideAcls.orElse(base.wideAcls()),
        stopOnDeleted.orElse(base.stopOnDeleted()));
  }
}
