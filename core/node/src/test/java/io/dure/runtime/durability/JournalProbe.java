package io.dure.runtime.durability;

import io.dure.base.PartitionId;
import io.dure.runtime.durability.JournalGroup.Entry;
import io.dure.runtime.durability.JournalGroup.Found;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a journal directly, bypassing the node that owns it. */
public final class JournalProbe {
  private static final Pattern MARK = Pattern.compile("\njournal ([0-9]{1,18}) ");

  /** The replacement of a failed file needs a further name, and a crash can leave both files. */
  private static final int MAX_NAMES = 2 * JournalGroup.MAX_FILES;

  private record Decoded(ByteBuffer bytes, Found.Intact found) {}

  /**
   * Decoded groups, keyed by checksum and size. The simulator requests the same groups after each
   * commit.
   */
  private final Map<Long, Decoded> decoded = new HashMap<>();

  /**
   * Returns the journaled batches that are valid for a log.
   *
   * @param files maps the name of a file in the data directory to its content
   */
  public List<ByteBuffer> batches(
      Function<String, Optional<ByteBuffer>> files, PartitionId partition, String directory) {
    String mark =
        files
            .apply(directory + "/unflushed")
            .map(bytes -> StandardCharsets.UTF_8.decode(bytes.duplicate()).toString())
            .orElse("");
    Matcher number = MARK.matcher(mark);
    if (!number.find()) {
      return List.of();
    }
    var found = new ArrayList<ByteBuffer>();
    for (int file = 0; file < MAX_NAMES; file++) {
      files
          .apply("journal." + file)
          .filter(bytes -> bytes.limit() >= Long.BYTES)
          .ifPresent(bytes -> read(bytes, partition, Long.parseLong(number.group(1)), found));
    }
    return found;
  }

  private void read(ByteBuffer bytes, PartitionId partition, long mark, List<ByteBuffer> found) {
    int at = 0;
    long number = bytes.getLong(0);
    while (group(bytes, at, number) instanceof Found.Intact(JournalGroup group)) {
      for (Entry entry : group.entries()) {
        if (entry.partition().equals(partition) && entry.mark() == mark) {
          found.addAll(entry.batches());
        }
      }
      at += group.blockBytes();
      number++;
    }
  }

  private Found group(ByteBuffer file, int at, long number) {
    if (at + 2 * Long.BYTES > file.limit() || file.getLong(at) != number) {
      return new Found.None();
    }
    long key = file.getLong(at + Long.BYTES);
    Decoded known = decoded.get(key);
    if (known != null && known.bytes().equals(bytesOf(known.found(), file, at))) {
      return known.found();
    }
    Found found = new JournalGroup.Reader(reader(file)).read(at, number);
    if (found instanceof Found.Intact whole) {
      ByteBuffer bytes = bytesOf(whole, file, at);
      decoded.put(key, new Decoded(ByteBuffer.allocate(bytes.limit()).put(bytes).flip(), whole));
    }
    return found;
  }

  private static ByteBuffer bytesOf(Found.Intact found, ByteBuffer file, int at) {
    return file.slice(at, Math.min(found.group().blockBytes(), file.limit() - at));
  }

  private static JournalGroup.Bytes reader(ByteBuffer bytes) {
    return (position, into) -> {
      int from = (int) Math.min(position, bytes.limit());
      int count = Math.min(bytes.limit() - from, into.remaining());
      into.put(bytes.slice(from, count));
      return count;
    };
  }
}
