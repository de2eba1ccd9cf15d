package io.dure.cli.records;

import io.dure.admin.KeyPlacement;
import io.dure.cli.terminal.CommandException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code dure produce} that choose the partitions. */
final class ProducePartitionOptions {
  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Partition to write to.")
  Optional<Integer> partition = Optional.empty();

  @Option(
      names = "--all-partitions",
      description = "With --tombstone, write it to every partition instead of searching the topic.")
  boolean all;

  @Option(
      names = "--no-keep-partitions",
      description = "With --input json, ignore the partitions of records from the same topic.")
  boolean ignoresOriginal;

  @Option(
      names = "--key-search",
      paramLabel = "WHEN",
      description =
          "Search the topic for the partition of each key: always, never, or auto (default) for"
              + " tombstones and compacted topics.")
  KeyPlacement.Search search = KeyPlacement.Search.AUTO;

  void validate(ProduceInputOptions input) {
    if (partition.isPresent() && input.keepPartitions) {
      throw new CommandException("use only one of --partition and --keep-partitions");
    }
    if (ignoresOriginal && input.keepPartitions) {
      throw new CommandException("use only one of --keep-partitions and --no-keep-partitions");
    }
    if (all && (!input.tombstone || input.key.isEmpty() || partition.isPresent())) {
      throw new CommandException(
          "--all-partitions requires --tombstone and --key, and cannot be combined with --partition");
    }
  }

  /** Returns the partition that an option requires for the record. */
  Optional<Integer> required(ProduceRecord record) {
    return partition.or(() -> Optional.ofNullable(record.partition()));
  }
}
