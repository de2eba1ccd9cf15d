package io.dure.console.records;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.dure.admin.KeyLocation;
import io.dure.admin.KeyLocation.Extent;
import io.dure.admin.KeyLocation.Newest;
import io.dure.metadata.TopicImage;
import io.dure.operations.NodeView;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.ConsoleRequest.Types;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Found;
import io.dure.schema.ExactJson;
import io.dure.search.FieldPresence;
import io.dure.text.DataType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Finds the partitions of a key with the leaders' search, within a time limit. */
public final class KeyLookup {
  /** Together with the write that follows, this must fit in the browser's timeout. */
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);

  /** The limit of the number of partitions in one request to the leaders. */
  private static final int MAX_PARTS = 1_000;

  private static final int RECORDS_PER_PAGE = 20;

  private final NodeView nodeView;
  private final TopicImage topic;
  private final Conditions conditions;
  private final Deque<Part> remaining = new ArrayDeque<>();
  private final List<Newest> found = new ArrayList<>();
  private boolean hasGaps;

  private KeyLookup(NodeView nodeView, TopicImage topic, byte[] key) {
    this.nodeView = nodeView;
    this.topic = topic;
    // These types compare the stored bytes, and need no schema registry.
    var types =
        new Types(Optional.of(DataType.HEX.toString()), Optional.of(DataType.STRING.toString()));
    conditions =
        new Conditions(
            List.of(),
            DataType.HEX.format(key),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(types));
    IntStream.range(0, topic.partitions().size()).mapToObj(Part::all).forEach(remaining::add);
  }

  /** Searches each partition backward until it finds the key. The caller checks permissions. */
  public static KeyLocation find(NodeView nodeView, TopicImage topic, byte[] key) {
    var lookup = new KeyLookup(nodeView, topic, key);
    long startNs = System.nanoTime();
    while (!lookup.remaining.isEmpty()
        && System.nanoTime() - startNs < TIMEOUT_NS
        && !Thread.currentThread().isInterrupted()) {
      lookup.readPage();
    }
    boolean isComplete = lookup.remaining.isEmpty() && !lookup.hasGaps;
    return new KeyLocation(lookup.found, isComplete ? Extent.COMPLETE : Extent.INCOMPLETE);
  }

  private void readPage() {
    var parts = new ArrayList<Part>();
    while (!remaining.isEmpty() && parts.size() < MAX_PARTS) {
      parts.add(remaining.remove());
    }
    var request = new Records(topic.name(), new From.Latest(), RECORDS_PER_PAGE, "", parts);
    List<PartitionPage> pages =
        LeaderPages.fetch(
                nodeView, topic.id(), request, conditions, new FieldPresence(), Optional.empty())
            .parts();
    hasGaps |= pages.size() < parts.size();
    for (PartitionPage page : pages) {
      hasGaps |= !page.whole() || !page.skipped().isEmpty();
      Optional<Newest> newest =
          page.found().stream().flatMap(it -> effective(page.partition(), it).stream()).findFirst();
      if (newest.isPresent()) {
        found.add(newest.get());
      } else if (page.remaining() > 0) {
        remaining.add(Part.rest(page));
      }
    }
  }

  /** Returns empty for an aborted record, and for a tombstone that may still be aborted. */
  private static Optional<Newest> effective(int partition, Found record) {
    JsonNode json;
    try {
      json = ExactJson.MAPPER.readTree(record.json());
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a leader returned a malformed record", e);
    }
    boolean isTombstone = json.path("valueSize").asInt() < 0;
    String committed = json.path("readCommitted").asText();
    return committed.equals("yes") || (committed.equals("waiting") && !isTombstone)
        ? Optional.of(new Newest(partition, record.timestampMs(), isTombstone))
        : Optional.empty();
  }
}
