package io.dure.admin;

import io.dure.admin.KeyLocation.Extent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The partitions to which a record with a key is written. The command line and the console share
 * this rule.
 *
 * <p>A record replaces only the earlier records of its own partition. Clients have different
 * partitioners, and the number of partitions can change, so no hash reveals where a key is. The
 * topic is therefore searched, and a hash places only new keys.
 *
 * <p>A partition that the user has requested takes precedence. A corrected record stays in its
 * partition, but a tombstone also goes to the other partitions in which its key has a value.
 */
public record KeyPlacement(List<Integer> partitions, List<Warning> warnings) {
  /** When the topic is searched. */
  public enum Search {
    /** For a tombstone, and for a value in a compacted topic. */
    AUTO,
    ALWAYS,
    NEVER
  }

  /** The partition that the user has requested. */
  public sealed interface Choice {}

  /** The key determines the partition. */
  public record ByKey() implements Choice {}

  /** The record was read from this partition of the same topic. */
  public record Original(int partition) implements Choice {}

  /** The record is written to this partition and to no other. */
  public record Only(int partition) implements Choice {}

  /** The tombstone is written to all partitions, which deletes the key without a search. */
  public record All() implements Choice {}

  /** Why a record may not have the intended effect. The codes are part of the console's API. */
  public enum Reason {
    SEVERAL_PARTITIONS("the key has values in %s, so each of them receives the tombstone"),
    VALUE_REMAINS("the key keeps an earlier value in %s, which this record does not replace"),
    NO_VALUE("the topic has no value for the key, so the tombstone deletes nothing"),
    NOT_COMPACTED("the topic is not compacted, so a tombstone does not remove earlier records"),
    SEARCH_DENIED(
        "searching for the key requires permission to read the topic, so it may keep a value in"
            + " another partition"),
    SEARCH_INCOMPLETE(
        "the search for the key is incomplete, so it may keep a value in another partition"),
    SEARCH_SKIPPED("the key was not searched for, so it may keep a value in another partition");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    public String code() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param partitions the partitions that the reason refers to, if any
   */
  public record Warning(Reason reason, List<Integer> partitions) {
    private static final int MAX_SHOWN = 10;

    public String text() {
      String shown =
          partitions.stream()
              .limit(MAX_SHOWN)
              .map(String::valueOf)
              .collect(Collectors.joining(", "));
      return reason.text.replace(
          "%s",
          (partitions.size() == 1 ? "partition " : "partitions ")
              + shown
              + (partitions.size() > MAX_SHOWN ? " and others" : ""));
    }
  }

  /**
   * A record that is about to be written.
   *
   * @param isCompacted empty if the user may not read the topic's settings
   * @param hashedPartition the partition of the key according to Kafka's Java client
   */
  public record Request(
      int partitionCount,
      Optional<Boolean> isCompacted,
      boolean isTombstone,
      Choice choice,
      int hashedPartition) {

    public boolean needsSearch(Search search) {
      if (search == Search.NEVER || choice instanceof All) {
        return false;
      }
      if (isTombstone) {
        return true;
      }
      return partitionCount > 1
          && (search == Search.ALWAYS || (isCompacted.orElse(false) && !(choice instanceof Only)));
    }

    /**
     * Returns empty if the record must not be written, because the search ended before it found the
     * key, and a compacted topic would keep a misplaced record next to the one it should replace.
     */
    public Optional<KeyPlacement> place(KeyLocation location) {
      boolean isUnknown =
          location.extent() == Extent.INCOMPLETE
              && location.newest().isEmpty()
              && partitionCount > 1;
      if (isUnknown && choice instanceof ByKey && isCompacted.orElse(true)) {
        return Optional.empty();
      }
      List<Integer> partitions = partitions(location);
      return Optional.of(new KeyPlacement(partitions, warnings(location, partitions)));
    }

    private List<Integer> partitions(KeyLocation location) {
      List<Integer> toDelete = isTombstone ? location.partitionsWithValue() : List.of();
      return switch (choice) {
        case Only only -> List.of(only.partition());
        case All _ -> IntStream.range(0, partitionCount).boxed().toList();
        case Original original ->
            Stream.concat(Stream.of(original.partition()), toDelete.stream()).distinct().toList();
        case ByKey _ ->
            toDelete.isEmpty()
                ? List.of(location.currentPartition().orElse(hashedPartition))
                : toDelete;
      };
    }

    private List<Warning> warnings(KeyLocation location, List<Integer> partitions) {
      var warnings = new ArrayList<Warning>();
      List<Integer> withValue = location.partitionsWithValue();
      List<Integer> remaining = withValue.stream().filter(it -> !partitions.contains(it)).toList();
      if (!remaining.isEmpty()) {
        warnings.add(new Warning(Reason.VALUE_REMAINS, remaining));
      } else if (withValue.size() > 1) {
        warnings.add(new Warning(Reason.SEVERAL_PARTITIONS, withValue));
      }
      boolean mayMiss =
          partitions.size() < partitionCount && (isTombstone || choice instanceof ByKey);
      Optional<Reason> ofSearch =
          switch (location.extent()) {
            case COMPLETE ->
                Optional.of(Reason.NO_VALUE).filter(_ -> isTombstone && withValue.isEmpty());
            case INCOMPLETE -> Optional.of(Reason.SEARCH_INCOMPLETE).filter(_ -> mayMiss);
            case DENIED -> Optional.of(Reason.SEARCH_DENIED).filter(_ -> mayMiss);
            case SKIPPED -> Optional.of(Reason.SEARCH_SKIPPED).filter(_ -> mayMiss && isTombstone);
          };
      ofSearch.ifPresent(reason -> warnings.add(new Warning(reason, List.of())));
      if (isTombstone && !isCompacted.orElse(true)) {
        warnings.add(new Warning(Reason.NOT_COMPACTED, List.of()));
      }
      return warnings;
    }
  }
}
