package io.dure.cli.mirror;

import io.dure.cli.terminal.CommandException;
import io.dure.model.MirrorOptions;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that select what is copied from the source. */
final class SelectionOptions {
  static final String WIDE_ACLS =
      "Copy ACLs unchanged, including those that also apply to other topics and groups of this"
          + " cluster, and those for transactional IDs.";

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
      description = "Topics not to copy; may be repeated.")
  List<String> excluded = List.of();

  @Option(
      names = "--groups",
      paramLabel = "PATTERN",
      description = "Groups whose offsets are copied; may be repeated (default: all).")
  List<String> groups = List.of();

  @Option(names = "--no-acls", description = "Do not copy ACLs.")
  boolean noAcls;

  @Option(names = "--wide-acls", description = WIDE_ACLS)
  boolean wideAcls;

  MirrorOptions options(long bytesPerSecond) {
    if (noAcls && wideAcls) {
      throw new CommandException("--no-acls and --wide-acls exclude each other");
    }
    return new MirrorOptions(topics, excluded, groups, !noAcls, bytesPerSecond, wideAcls);
  }
}
