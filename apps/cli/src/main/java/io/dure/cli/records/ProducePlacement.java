package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.admin.KeyIndex;
import io.dure.admin.KeyLocation;
import io.dure.admin.KeyLocation.Extent;
import io.dure.admin.KeyLocation.Newest;
import io.dure.admin.KeyPlacement;
import io.dure.admin.KeyPlacement.Choice;
import io.dure.admin.KeyPlacement.Reason;
import io.dure.admin.KeyPlacement.Warning;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.wire.KeyHash;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link KeyPlacement} to the records of {@code dure produce}, and preserves their order.
 *
 * <p>The topic is read once, when the first record needs it, so that later records do not wait. If
 * its keys do not fit in memory, the input is collected in portions instead, and the topic is read
 * once for the keys of each portion. Used by the input thread.
 */
final class ProducePlacement {
  /** The limit of the index, and twice that of a portion of the input. */
  static final long MEMORY_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 4);

  private static final int RECORD_OVERHEAD_BYTES = 384;
  private static final int MAX_KEYS_NAMED = 5;
  private static final int MAX_KEY_BYTES_SHOWN = 100;

  /** The receiver of the placed records. */
  interface Sender {
    /**
     * Sends a record, and returns false to stop.
     *
     * @param partitions empty to let the producer choose
     */
    boolean send(ProduceRecord record, List<Integer> partitions) throws InterruptedException;
  }

  /**
   * The topic to write to.
   *
   * @param isCompacted empty if the user may not read its settings
   */
  record Target(String name, int partitionCount, Optional<Boolean> isCompacted) {}

  /** The keys that are known from a search and from the records sent since. */
  private record Searched(KeyIndex index, Extent extent) {}

  private final ProducePartitionOptions options;
  private final Target target;
  private final boolean hasOneKey;
  private final long memoryBytes;
  private final Function<KeyIndex, Extent> search;
  private final Sender sender;
  private final Consumer<String> messages;
  private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);
  private final Set<String> printed = new HashSet<>();
  private final List<ProduceRecord> portion = new ArrayList<>();
  private long portionBytes;
  private boolean usesPortions;
  private @Nullable Searched searched;

  /**
   * @param hasOneKey whether all records have the same key
   * @param search fills an index with the topic's records, including those that were already sent
   */
  ProducePlacement(
      ProducePartitionOptions options,
      Target target,
      boolean hasOneKey,
      long memoryBytes,
      Function<KeyIndex, Extent> search,
      Sender sender,
      Consumer<String> messages) {
    this.options = options;
    this.target = target;
    this.hasOneKey = hasOneKey;
    this.memoryBytes = memoryBytes;
    this.search = search;
    this.sender = sender;
    this.messages = messages;
  }

  /**
   * Sends the records of the input, until one is malformed or the sender stops.
   *
   * @throws CommandException if the partition of a key cannot be determined
   */
  void sendAll(ProduceInput input, InputStream standardInput)
      throws IOException, InterruptedException {
    try {
      input.read(standardInput, this::accept);
    } finally {
      finish();
    }
  }

  /** Sends a record, or keeps it until its portion is complete. Returns false to stop. */
  private boolean accept(ProduceRecord record) throws InterruptedException {
    if (searched == null && !usesPortions && needsSearch(record)) {
      searchOnce(record);
    }
    if (portion.isEmpty() && !(usesPortions && needsSearch(record))) {
      return send(record);
    }
    portion.add(record);
    portionBytes += RECORD_OVERHEAD_BYTES + record.sizeBytes();
    return portionBytes < memoryBytes / 2 || sendPortion();
  }

  /** Sends the records that were kept, and prints the number of warnings that were omitted. */
  private void finish() throws InterruptedException {
    if (!portion.isEmpty()) {
      sendPortion();
    }
    counts.forEach((reason, count) -> {
      if (count > MAX_KEYS_NAMED) {
        messages.accept(
            "warning: for %s: %s"
                .formatted(Plural.count(count - MAX_KEYS_NAMED, "more record"), summary(reason)));
      }
    });
  }

  private void searchOnce(ProduceRecord first) {
    KeyIndex index = hasOneKey ? indexOf(List.of(first)) : KeyIndex.ofAllKeys(memoryBytes);
    Extent extent = search.apply(index);
    usesPortions = index.isFull();
    if (usesPortions) {
      messages.accept(
          ("%s has too many keys to keep in memory, so it is searched when the input ends, and"
                  + " after every %d MiB of it (--key-search never skips this)")
              .formatted(target.name(), (memoryBytes / 2) >> 20));
    } else {
      searched = new Searched(index, extent);
    }
  }

  private boolean sendPortion() throws InterruptedException {
    List<ProduceRecord> records = List.copyOf(portion);
    portion.clear();
    portionBytes = 0;
    KeyIndex index = indexOf(records);
    searched = new Searched(index, search.apply(index));
    for (ProduceRecord record : records) {
      if (!send(record)) {
        return false;
      }
    }
    return true;
  }

  private KeyIndex indexOf(List<ProduceRecord> records) {
    return KeyIndex.of(
        records.stream().flatMap(it -> Stream.ofNullable(it.key())).toList(), memoryBytes);
  }

  private boolean needsSearch(ProduceRecord record) {
    byte[] key = record.key();
    return key != null && request(record, key).needsSearch(options.search);
  }

  private KeyPlacement.Request request(ProduceRecord record, byte[] key) {
    int count = target.partitionCount();
    return new KeyPlacement.Request(
        count,
        target.isCompacted(),
        record.value() == null,
        choice(record),
        KeyHash.partition(key, count));
  }

  private Choice choice(ProduceRecord record) {
    Optional<Integer> required = options.required(record);
    if (required.isPresent()) {
      return new KeyPlacement.Only(required.get());
    }
    if (options.all) {
      return new KeyPlacement.All();
    }
    ProduceRecord.Origin origin = record.origin();
    if (origin == null || options.ignoresOriginal || !origin.topic().equals(target.name())) {
      return new KeyPlacement.ByKey();
    }
    if (origin.partition() >= target.partitionCount()) {
      warnOnce(
          "some records are from partitions that %s does not have; only the others keep theirs, unless you add --no-keep-partitions"
              .formatted(target.name()));
      return new KeyPlacement.ByKey();
    }
    return new KeyPlacement.Original(origin.partition());
  }

  private boolean send(ProduceRecord record) throws InterruptedException {
    byte[] key = record.key();
    if (key == null) {
      return sender.send(
          record,
          switch (choice(record)) {
            case KeyPlacement.Only only -> List.of(only.partition());
            case KeyPlacement.Original original -> List.of(original.partition());
            case KeyPlacement.ByKey _, KeyPlacement.All _ -> List.of();
          });
    }
    KeyPlacement.Request request = request(record, key);
    Searched known = searched;
    KeyLocation location =
        known != null && request.needsSearch(options.search)
            ? new KeyLocation(known.index().get(key), known.extent())
            : KeyLocation.SKIPPED;
    KeyPlacement placement = request.place(location).orElseThrow(() -> unknownPartition(key));
    warnOfUnknownPolicy(request);
    for (Warning warning : placement.warnings()) {
      // A full index lacks some of the keys that this command has written.
      if (warning.reason() != Reason.NO_VALUE || known == null || !known.index().isFull()) {
        warn(warning, key);
      }
    }
    if (known != null) {
      for (int partition : placement.partitions()) {
        known.index().add(key, new Newest(partition, Long.MAX_VALUE, request.isTombstone()));
      }
    }
    // The client settings may name another partitioner.
    boolean isLeftToProducer =
        location.extent() == Extent.SKIPPED && request.choice() instanceof KeyPlacement.ByKey;
    return sender.send(record, isLeftToProducer ? List.of() : placement.partitions());
  }

  private CommandException unknownPartition(byte[] key) {
    return new CommandException(
        ("the partition of key %s is unknown, because the search of %s is incomplete; try again,"
                + " or add --key-search never and, if you know it, --partition")
            .formatted(shown(key), target.name()));
  }

  private void warnOfUnknownPolicy(KeyPlacement.Request request) {
    if (target.isCompacted().isPresent()) {
      return;
    }
    if (request.isTombstone()) {
      warnOnce(
          "cannot read the settings of %s; a tombstone removes earlier records only if it is compacted"
              .formatted(target.name()));
    } else if (options.search == KeyPlacement.Search.AUTO
        && request.choice() instanceof KeyPlacement.ByKey
        && target.partitionCount() > 1) {
      warnOnce(
          "cannot read the settings of %s, so keys are placed by their hash; add --key-search always if it is compacted, or --key-search never to suppress this warning"
              .formatted(target.name()));
    }
  }

  private void warn(Warning warning, byte[] key) {
    String remedy =
        switch (warning.reason()) {
          case SEVERAL_PARTITIONS, NOT_COMPACTED -> "";
          case VALUE_REMAINS -> "; --tombstone with --partition deletes it";
          case NO_VALUE -> "; check the key, --key-type and --key-schema";
          case SEARCH_DENIED, SEARCH_INCOMPLETE, SEARCH_SKIPPED ->
              "; --tombstone with --all-partitions deletes a key everywhere";
        };
    if (summary(warning.reason()).isEmpty()) {
      warnOnce(warning.text() + remedy);
    } else if (counts.merge(warning.reason(), 1L, Long::sum) <= MAX_KEYS_NAMED) {
      messages.accept("warning: key " + shown(key) + ": " + warning.text() + remedy);
    }
  }

  /** Describes a reason for several keys. The text is empty if the reason applies to all keys. */
  private static String summary(Reason reason) {
    return switch (reason) {
      case SEVERAL_PARTITIONS -> "several partitions receive the tombstone";
      case VALUE_REMAINS -> "the key keeps an earlier value in another partition";
      case NO_VALUE -> "the tombstone deletes nothing";
      case NOT_COMPACTED, SEARCH_DENIED, SEARCH_INCOMPLETE, SEARCH_SKIPPED -> "";
    };
  }

  private void warnOnce(String text) {
    if (printed.add(text)) {
      messages.accept("warning: " + text);
    }
  }

  private static String shown(byte[] key) {
    byte[] start = Arrays.copyOf(key, Math.min(key.length, MAX_KEY_BYTES_SHOWN));
    String text = new String(start, UTF_8);
    boolean isBinary = text.chars().anyMatch(it -> it < ' ' || it == 0xfffd);
    return (isBinary ? "0x" + HexFormat.of().formatHex(start) : '"' + text + '"')
        + (start.length < key.length ? "…" : "");
  }
}
