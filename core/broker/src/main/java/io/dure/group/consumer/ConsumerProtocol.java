package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Encodes and decodes the data that classic consumers exchange through the coordinator. In a
 * KIP-848 group, the coordinator itself reads the subscriptions and writes the assignments.
 *
 * <pre>
 *   subscription: version, topics, user data; owned partitions (v1+); generation (v2+); rack (v3+)
 *   assignment:   version, partitions, user data
 * </pre>
 */
public final class ConsumerProtocol {
  public static final String TYPE = "consumer";

  private static final int NEWEST = 3;

  private ConsumerProtocol() {}

  /** The topics to which a member subscribes, and the partitions that it owned when it joined. */
  public record Subscription(
      int version, Set<String> topics, List<Owned> owned, Optional<String> rack) {
    /** Returns the owned partitions that still exist. */
    public PartitionSet<TopicId> ownedIn(Topics topics) {
      return known(owned, topics);
    }
  }

  /** Partitions of a topic that is identified by name. */
  public record Owned(String topic, List<Integer> partitions) {}

  /** Decodes a subscription. Returns empty if the bytes are not a valid subscription. */
  public static Optional<Subscription> subscription(Blob metadata) {
    try {
      var in = new FieldReader(metadata.raw());
      int version = in.int16();
      int count = in.int32();
      var topics = new TreeSet<String>();
      for (int i = 0; i < count; i++) {
        topics.add(in.string());
      }
      skipBytes(in);
      List<Owned> owned = version >= 1 ? partitions(in) : List.of();
      if (version >= 2) {
        in.int32();
      }
      Optional<String> rack = version >= 3 ? in.nullableString() : Optional.empty();
      return version < 0
          ? Optional.empty()
          : Optional.of(new Subscription(version, topics, owned, rack));
    } catch (MalformedData _) {
      return Optional.empty();
    }
  }

  /**
   * Decodes an assignment. Returns empty if the bytes are not a valid assignment. Zero bytes mean
   * no partitions.
   */
  public static Optional<PartitionSet<TopicId>> assignment(Blob assignment, Topics topics) {
    if (assignment.sizeBytes() == 0) {
      return Optional.of(PartitionSet.none());
    }
    try {
      var in = new FieldReader(assignment.raw());
      in.int16();
      return Optional.of(known(partitions(in), topics));
    } catch (MalformedData _) {
      return Optional.empty();
    }
  }

  /** Returns whether the assignment contains the given partition. */
  public static boolean assigns(Blob assignment, String topic, int partition) {
    try {
      var in = new FieldReader(assignment.raw());
      in.int16();
      return partitions(in).stream()
          .anyMatch(owned -> owned.topic().equals(topic) && owned.partitions().contains(partition));
    } catch (MalformedData _) {
      return false;
    }
  }

  /**
   * Returns whether the assignment contains user data, which only the assignor that wrote it can
   * interpret.
   */
  public static boolean hasUserData(Blob assignment) {
    if (assignment.sizeBytes() == 0) {
      return false;
    }
    try {
      var in = new FieldReader(assignment.raw());
      in.int16();
      partitions(in);
      return in.int32() > 0;
    } catch (MalformedData _) {
      return true;
    }
  }

  private static List<Owned> partitions(FieldReader in) {
    int count = in.int32();
    var all = new ArrayList<Owned>();
    for (int i = 0; i < count; i++) {
      String topic = in.string();
      int size = in.int32();
      var partitions = new ArrayList<Integer>();
      for (int p = 0; p < size; p++) {
        partitions.add(in.int32());
      }
      all.add(new Owned(topic, partitions));
    }
    return all;
  }

  private static void skipBytes(FieldReader in) {
    int size = in.int32();
    if (size > 0) {
      in.skip(size);
    }
  }

  private static PartitionSet<TopicId> known(List<Owned> owned, Topics topics) {
    var draft = new PartitionSet.Builder<TopicId>();
    for (Owned topic : owned) {
      Optional<TopicImage> image = topics.named(topic.topic());
      for (int partition : topic.partitions()) {
        if (image.isPresent() && partition >= 0 && partition < image.get().partitions().size()) {
          draft.add(image.get().id(), partition);
        }
      }
    }
    return draft.build();
  }

  /**
   * Encodes an assignment for a member with the given subscription version. Deleted topics are
   * omitted.
   */
  public static Blob assignment(int version, PartitionSet<TopicId> assigned, Topics topics) {
    List<TopicId> known =
        assigned.keys().stream().filter(id -> topics.nameOf(id).isPresent()).toList();
    var out = new FieldWriter().int16(Math.min(version, NEWEST)).int32(known.size());
    for (TopicId id : known) {
      List<Integer> partitions = assigned.partitionsOf(id);
      out.string(topics.nameOf(id).orElseThrow()).int32(partitions.size());
      partitions.forEach(out::int32);
    }
    return Blob.of(out.int32(-1).toArray());
  }
}
