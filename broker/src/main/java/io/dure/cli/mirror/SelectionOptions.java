package io.dure.cli.mirror;

import io.dure.model.MirrorOptions;
import java.util.List;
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
      description = "Topics not to copy; may be repeated.")
  List<String> excluded = List.of();

  @Option(
      names = "--groups",
      paramLabel = "PATTERN",
      description = "Groups whose offsets are copied; may be repeated (default: all).")
  List<String> groups = List.of();

  @Option(names = "--no-acls", description = "Do not copy ACLs.")
  boolean noAcls;

  MirrorOptions options(long bytesPerSecond) {
    return new MirrorOptions(topics, excluded, groups, !noAcls, bytesPerSecond);
  }
}
