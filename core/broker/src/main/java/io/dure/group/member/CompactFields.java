package io.dure.group.member;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** The lists and tagged fields in the values of Kafka's records for consumer and streams groups. */
public final class CompactFields {
  private CompactFields() {}

  /** Returns a reader for the fields of a value of version 0. */
  public static FieldReader opened(byte[] value) {
    var in = new FieldReader(value);
    int version = in.int16();
    if (version != 0) {
      throw new MalformedData("value version " + version + " is not supported; expected version 0");
    }
    return in;
  }

  public static <T> FieldWriter list(FieldWriter out, Collection<T> items, Consumer<T> write) {
    out.varint(items.size() + 1);
    items.forEach(write);
    return out;
  }

  public static <T> List<T> items(FieldReader in, Supplier<T> read) {
    var all = new ArrayList<T>();
    for (int left = in.varint() - 1; left > 0; left--) {
      all.add(read.get());
    }
    return List.copyOf(all);
  }

  public static <T> List<T> structs(FieldReader in, Supplier<T> read) {
    return items(
        in,
        () -> {
          T struct = read.get();
          tags(in);
          return struct;
        });
  }

  /**
   * Writes the partitions of a key, and ends their structure. Their assignment epochs are in a
   * tagged field, which readers that predate KIP-1251 skip.
   */
  public static <K extends Comparable<K>> void writePartitions(
      FieldWriter out, K key, PartitionSet<K> all, Optional<AssignmentEpochs<K>> epochs) {
    List<Integer> partitions = all.partitionsOf(key);
    list(out, partitions, out::int32).varint(epochs.isPresent() ? 1 : 0);
    if (epochs.isPresent()) {
      var tag = new FieldWriter();
      list(tag, partitions, it -> tag.int32(epochs.get().of(key, it).orElseThrow()));
      out.varint(0).varint(tag.sizeBytes()).raw(tag.toArray());
    }
  }

  /** Reads the tagged fields that follow a list of partitions, with an epoch for each. */
  public static <K extends Comparable<K>> void readEpochs(
      FieldReader in, K key, List<Integer> partitions, AssignmentEpochs.Builder<K> into) {
    tags(in)
        .apply(0)
        .ifPresent(tag -> {
          int count = tag.varint() - 1;
          if (count < 0) {
            return; // a null list
          }
          if (count != partitions.size()) {
            throw new MalformedData(
                count + " assignment epochs for " + partitions.size() + " partitions");
          }
          partitions.forEach(partition -> into.add(key, partition, tag.int32()));
        });
  }

  /** Reads a section of tagged fields. Returns a function that finds a field by its tag. */
  public static IntFunction<Optional<FieldReader>> tags(FieldReader in) {
    var fields = new HashMap<Integer, FieldReader>();
    for (int left = in.varint(); left > 0; left--) {
      fields.put(in.varint(), new FieldReader(in.slice(in.varint())));
    }
    return tag -> Optional.ofNullable(fields.get(tag));
  }
}
