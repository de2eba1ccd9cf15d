package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.console.records.LeaderPages;
import io.dure.console.records.PageOrder;
import io.dure.console.records.RecordJson;
import io.dure.console.records.RecordPage;
import io.dure.console.records.RecordParameters;
import io.dure.console.records.UserDecoders;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.TopicImage;
import io.dure.model.TierUsage;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.ConsoleRequest.Content;
import io.dure.rpc.ConsoleRequest.Messages;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.RecordContent;
import io.dure.search.FieldPresence;
import io.dure.search.SearchReport;
import io.dure.search.SearchReport.Notice;
import io.dure.search.Verdict.Reason;
import io.dure.search.Verdict.Unexamined;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Serves the records of a topic from all its leaders, either as a page or as a single record. */
record RecordApi(NodeView nodeView) {
  /**
   * The maximum number of partitions on one page. For a larger topic, the first partitions are
   * used.
   */
  static final int MAX_PARTITIONS = 1_000;

  /**
   * Returns records of all partitions, or of {@code partition}, merged by time; see {@link
   * RecordParameters}. In the response, {@code rest} is the value of {@code at} for the next page,
   * and {@code after} the value for records written since.
   */
  Response page(Query query) {
    return ofTopic(query, this::page);
  }

  private Response ofTopic(Query query, BiFunction<TopicImage, Query, Response> response) {
    String name = query.required("topic");
    return nodeView
        .image()
        .topic(name)
        .map(topic -> response.apply(topic, query))
        .orElseGet(() -> Response.rejected(404, "topic " + name + " does not exist"));
  }

  private Response page(TopicImage topic, Query query) {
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
    Records request = RecordParameters.records(query, wanted);
    if (request.parts().size() > MAX_PARTITIONS) {
      throw new Query.InvalidQueryException(
          "the parameter at accepts at most " + MAX_PARTITIONS + " partitions");
    }
    FieldPresence presence = RecordParameters.presence(query);
    LeaderPages pages =
        LeaderPages.fetch(
            nodeView,
            topic.id(),
            request,
            RecordParameters.conditions(query, request),
            presence,
            UserDecoders.identity(query.user()));
    return Response.json(write(topic, request, pages, presence));
  }

  private String write(
      TopicImage topic, Records request, LeaderPages pages, FieldPresence presence) {
    RecordPage page = RecordPage.of(pages.parts(), PageOrder.of(request.from()), request.limit());
    List<PartitionPage> parts = page.parts();
    List<Part> silent =
        request.parts().stream()
            .filter(part -> parts.stream().noneMatch(it -> it.partition() == part.partition()))
            .toList();
    List<Part> rest =
        Stream.concat(
                silent.stream(),
                parts.stream().filter(part -> part.remaining() > 0).map(Part::rest))
            .toList();
    Stream<Part> after = parts.stream().map(Part::after);
    long left = parts.stream().mapToLong(PartitionPage::remaining).sum();
    var json =
        new JsonWriter()
            .begin()
            .put("id", topic.id().value())
            .put("partitions", topic.partitions().size())
            .put("asked", request.parts().size())
            .put("stored", parts.stream().mapToLong(p -> p.ends().end() - p.ends().start()).sum())
            .put("deleted", parts.stream().mapToLong(part -> part.ends().start()).sum())
            .put("looked", parts.stream().mapToLong(PartitionPage::size).sum() - left)
            .put("left", left)
            .put("rest", RecordParameters.at(rest, presence))
            .put("after", RecordParameters.at(Stream.concat(silent.stream(), after).toList()));
    json.put("reached", page.reachedMs(PageOrder.of(request.from())));
    json.put("startOffset", parts.stream().mapToLong(part -> part.ends().start()).min());
    json.put("endOffset", parts.stream().mapToLong(part -> part.ends().end()).max());
    json.put("decodeError", pages.decodeError());
    Map<Boolean, List<Integer>> led =
        silent.stream()
            .map(Part::partition)
            .collect(
                Collectors.partitioningBy(partition ->
                    PeerConsoles.leader(nodeView, topic.name(), partition).isPresent()));
    json.put("leaderless", led.getOrDefault(false, List.of()));
    json.put("silent", led.getOrDefault(true, List.of()));
    List<Integer> unreadable =
        parts.stream().filter(part -> !part.whole()).map(PartitionPage::partition).toList();
    json.put("unreadable", unreadable);
    // A leader that waits for the store may respond too late.
    List<Integer> incomplete =
        Stream.concat(unreadable.stream(), led.getOrDefault(true, List.of()).stream()).toList();
    json.put("lost", lost(topic, incomplete));
    // A missing field is known only at the end of a search, and following a topic has no end.
    boolean follows =
        request.parts().stream()
            .flatMap(part -> part.left().stream())
            .anyMatch(range -> range.to() == Part.OPEN);
    List<Notice> notices = notices(parts, rest.isEmpty() && !follows ? presence.toMap() : Map.of());
    json.put("unexamined", notices.stream().mapToLong(Notice::count).sum()).put("notices", notices);
    return json.raw("records", RecordJson.array(page.records())).end().toString();
  }

  private record Lost(int partition, @Inline TierUsage.Lost offsets) {}

  /** Returns the tiered offsets of these partitions whose objects are missing or damaged. */
  private List<Lost> lost(TopicImage topic, List<Integer> partitions) {
    if (partitions.isEmpty() || !topic.isTiered()) {
      return List.of();
    }
    Map<Integer, TierUsage> tiers =
        nodeView
            .request(nodeView.self(), new DescribeTiers(List.of(topic.name())))
            .map(it -> it.of(topic.name()))
            .orElse(Map.of());
    return partitions.stream()
        .flatMap(index ->
            Optional.ofNullable(tiers.get(index))
                .flatMap(it -> it.lost())
                .map(it -> new Lost(index, it))
                .stream())
        .toList();
  }

  private static List<Notice> notices(
      List<PartitionPage> parts, Map<String, Boolean> fieldPresence) {
    var report = new SearchReport();
    parts.stream()
        .flatMap(part -> part.skipped().stream())
        .forEach(each ->
            report.add(new Unexamined(Reason.valueOf(each.reason()), each.detail()), each.count()));
    return report.notices(fieldPresence);
  }

  /**
   * Returns one record, with at most {@value RecordJson#PIECE_BYTES} bytes each of the key and
   * value, starting at byte {@code skip}. A large record is thus loaded in chunks.
   */
  Response one(Query query) {
    return ofTopic(query, this::one);
  }

  private Response one(TopicImage topic, Query query) {
    OneRecord request = RecordParameters.oneRecord(query, topic.id(), partition(topic, query));
    return requestLeader(request.partition(), request, "did not respond; try again in a moment")
        .record()
        .map(record -> Response.json(record.json()))
        .orElseGet(() -> Response.rejected(404, noRecord(request.partition(), request.offset())));
  }

  private static String noRecord(TopicPartition partition, long offset) {
    return "%s has no record at offset %d: it was deleted, removed by compaction, or never written"
        .formatted(name(partition), offset);
  }

  /** Returns the exact content of one record. The caller checks permissions and quotas. */
  RecordContent content(TopicImage topic, int index, long offset) {
    var partition = new TopicPartition(topic.name(), index);
    var request = new Content(partition, offset, Optional.of(topic.id()));
    String failure = "did not respond; try again in a moment";
    return switch (requestLeader(partition, request, failure).result()) {
      case Content.Stored stored -> stored.record();
      case Content.Missing _ -> throw new ClusterClient.Rejected(noRecord(partition, offset));
      case Content.TooLarge _ ->
          throw new ClusterClient.Rejected(
              "the console cannot copy or export a record larger than %d MiB; use the command line"
                  .formatted(Content.MAX_BYTES >> 20));
    };
  }

  /** Returns consecutive records of one partition. */
  Response messages(Query query) {
    Messages request =
        RecordParameters.messages(query, partition(TopicApi.topic(nodeView, query), query));
    return Response.json(
        requestLeader(
                request.partition(), request, "has no records at that position or did not respond")
            .json());
  }

  private static TopicPartition partition(TopicImage topic, Query query) {
    return new TopicPartition(
        topic.name(), (int) query.number("partition", 0, 0, topic.partitions().size() - 1L));
  }

  /**
   * @param failure the error text to use if the leader does not respond
   */
  private <R> R requestLeader(TopicPartition partition, ConsoleRequest<R> request, String failure) {
    NodeId leader =
        PeerConsoles.leader(nodeView, partition.topic(), partition.partition())
            .orElseThrow(
                () -> new ClusterClient.Rejected(name(partition) + " currently has no leader"));
    return nodeView
        .request(leader, request)
        .orElseThrow(() ->
            new ClusterClient.Rejected(
                "broker %d, the leader of %s, %s"
                    .formatted(leader.value(), name(partition), failure)));
  }

  private static String name(TopicPartition partition) {
    return partition.topic() + "-" + partition.partition();
  }
}
