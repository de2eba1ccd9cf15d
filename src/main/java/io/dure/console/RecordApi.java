package io.dure.console;

import io.dure.base.JsonWriter;
import io.dure.base.NodeId;
import io.dure.console.PartitionPage.Found;
import io.dure.console.RecordQuery.Part;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Serves the records of a topic from all its leaders: a page of records, or a single one. */
final class RecordApi {
  /** Most partitions on one page; of a larger topic, the first ones. */
  static final int MAX_PARTITIONS = 1_000;

  private final NodeView nodeView;

  RecordApi(NodeView nodeView) {
    this.nodeView = nodeView;
  }

  /**
   * Returns records of all partitions, or of {@code partition}, merged by time; see {@link
   * RecordQuery}. In the response, {@code rest} is the value of {@code at} for the next page, and
   * {@code after} the value for records written since.
   */
  Answer page(Query query) {
    return ofTopic(query, this::page);
  }

  private Answer ofTopic(Query query, BiFunction<TopicImage, Query, Answer> answer) {
    String name = query.needed("topic");
    return nodeView
        .image()
        .topic(name)
        .map(topic -> answer.apply(topic, query))
        .orElseGet(() -> Answer.refused(404, "there is no topic " + name));
  }

  private Answer page(TopicImage topic, Query query) {
    int partitions = topic.partitions().size();
    List<Part> wanted =
        query
            .value("partition")
            .map(_ -> (int) query.number("partition", 0, 0, partitions - 1L))
            .map(one -> List.of(Part.all(one)))
            .orElseGet(() ->
                IntStream.range(0, Math.min(partitions, MAX_PARTITIONS))
                    .mapToObj(Part::all)
                    .toList());
    RecordQuery asked = RecordQuery.of(query, wanted);
    if (asked.parts().size() > MAX_PARTITIONS) {
      throw new Query.Wrong("'at' takes at most " + MAX_PARTITIONS + " partitions");
    }
    return Answer.json(write(topic, asked, ask(asked)));
  }

  private RecordPage ask(RecordQuery asked) {
    Map<NodeId, List<Part>> byLeader = new HashMap<>();
    for (Part part : asked.parts()) {
      ConsoleRpcHandler.leader(nodeView, asked.topic(), part.partition())
          .ifPresent(leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(part));
    }
    Map<NodeId, String> questions = new HashMap<>();
    byLeader.forEach((leader, parts) -> questions.put(leader, asked.question(parts)));
    List<PartitionPage> told =
        PeerConsoleReply.each(nodeView, questions).stream()
            .flatMap(each -> PeerConsoleReply.read(each.answer(), PartitionPage::parse).stream())
            .flatMap(List::stream)
            .toList();
    return RecordPage.of(told, asked.order(), asked.limit());
  }

  private String write(TopicImage topic, RecordQuery asked, RecordPage page) {
    List<PartitionPage> parts = page.parts();
    List<Part> silent =
        asked.parts().stream()
            .filter(part -> parts.stream().noneMatch(told -> told.partition() == part.partition()))
            .toList();
    Stream<Part> rest = parts.stream().filter(part -> part.leftToRead() > 0).map(Part::rest);
    Stream<Part> after = parts.stream().map(Part::after);
    long left = parts.stream().mapToLong(PartitionPage::leftToRead).sum();
    var json =
        new JsonWriter()
            .begin()
            .put("partitions", topic.partitions().size())
            .put("asked", asked.parts().size())
            .put("stored", parts.stream().mapToLong(p -> p.ends().end() - p.ends().start()).sum())
            .put("deleted", parts.stream().mapToLong(part -> part.ends().start()).sum())
            .put("looked", parts.stream().mapToLong(PartitionPage::size).sum() - left)
            .put("left", left)
            .put("rest", RecordQuery.at(Stream.concat(silent.stream(), rest).toList()))
            .put("after", RecordQuery.at(Stream.concat(silent.stream(), after).toList()));
    page.reachedMs(asked.order()).ifPresent(reachedMs -> json.put("reached", reachedMs));
    Map<Boolean, List<Integer>> led =
        silent.stream()
            .map(Part::partition)
            .collect(
                Collectors.partitioningBy(partition ->
                    ConsoleRpcHandler.leader(nodeView, topic.name(), partition).isPresent()));
    write(json, "leaderless", led.getOrDefault(false, List.of()));
    write(json, "silent", led.getOrDefault(true, List.of()));
    write(
        json,
        "unreadable",
        parts.stream().filter(part -> !part.whole()).map(PartitionPage::partition).toList());
    return json.raw(
            "records",
            page.records().stream().map(Found::json).collect(Collectors.joining(",", "[", "]")))
        .end()
        .toString();
  }

  private static void write(JsonWriter json, String name, List<Integer> partitions) {
    json.array(name, into -> partitions.forEach(into::item));
  }

  /**
   * Returns one record: key and value from byte {@code skip} on, at most {@value
   * RecordJson#PIECE_BYTES} bytes of each, so that a large record is loaded in pieces.
   */
  Answer one(Query query) {
    return ofTopic(query, this::one);
  }

  private Answer one(TopicImage topic, Query query) {
    int partition = (int) query.number("partition", 0, 0, topic.partitions().size() - 1L);
    long offset = query.number("offset", 0, 0, Long.MAX_VALUE - 1);
    String name = "%s-%d".formatted(topic.name(), partition);
    NodeId leader =
        ConsoleRpcHandler.leader(nodeView, topic.name(), partition)
            .orElseThrow(() -> new ClusterClient.Refused(name + " has no leader now"));
    String answer =
        nodeView
            .ask(
                leader,
                "record?topic=%s&partition=%d&offset=%d&skip=%d"
                    .formatted(
                        Query.encoded(topic.name()),
                        partition,
                        offset,
                        query.number("skip", 0, 0, Integer.MAX_VALUE)))
            .orElse("");
    if (answer.isEmpty()) {
      throw new ClusterClient.Refused(
          "broker %d, which leads %s, did not answer; try again in a moment"
              .formatted(leader.value(), name));
    } else if (answer.equals(ConsoleRpcHandler.GONE)) {
      return Answer.refused(
          404,
          "%s has no record with the offset %d: it was deleted or compacted away, or none was written there"
              .formatted(name, offset));
    }
    return Answer.json(answer);
  }
}
