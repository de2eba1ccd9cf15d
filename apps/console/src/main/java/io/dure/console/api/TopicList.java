package io.dure.console.api;

import io.dure.base.TopicId;
import io.dure.console.node.PartitionSummary;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.TopicImage;
import io.dure.operations.LagMonitor.TopicLag;
import io.dure.operations.NodeView;
import io.dure.operations.TopicStatistics;
import io.dure.operations.TopicStatistics.Totals;
import io.dure.text.JsonWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Serves the topic list, sorted and paginated. */
record TopicList(
    NodeView nodeView, VisibleTopics visible, TopicStatistics statistics, VisibleGroups groups) {
  private static final int TOPICS_PER_PAGE = 100;

  private record Row(TopicImage topic, Totals totals, long groups) {}

  Response list(Query query) {
    boolean internal = query.flag("internal");
    String filter = query.value("filter").orElse("");

    Comparator<Row> order = order(query);
    Map<TopicId, Totals> totals = statistics.current();
    Map<String, Long> readers =
        groups.lags().values().stream()
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(TopicLag::topic, Collectors.counting()));
    List<Row> rows =
        nodeView.image().topics().stream()
            .filter(topic -> (internal || !topic.internal()) && topic.name().contains(filter))
            .map(topic ->
                new Row(
                    topic,
                    totals.getOrDefault(topic.id(), Totals.UNKNOWN),
                    readers.getOrDefault(topic.name(), 0L)))
            .sorted(order)
            .toList();
    Paging paging = Paging.of(query, "from", rows, TOPICS_PER_PAGE);
    var json = new JsonWriter().begin().members(paging);
    visible.omittedFrom("total").write(json);
    Omissions ofRows = groups.omittedFrom(groups.all(), true, "groups");
    json.array(
        "topics", into -> paging.map(rows, it -> it).forEach(row -> write(into, row, ofRows)));
    return Response.json(json.end().toString());
  }

  /** Returns the requested order. Unknown values count as the smallest. */
  private static Comparator<Row> order(Query query) {
    Comparator<Row> byName = Comparator.comparing(row -> row.topic().name());
    Comparator<Row> order =
        switch (query.value("sort").orElse("name")) {
          case "name" -> byName;
          case "partitions" -> Comparator.comparingInt(row -> row.topic().partitions().size());
          case "records" -> Comparator.comparingLong(row -> row.totals().records().orElse(-1));
          case "bytes" -> Comparator.comparingLong(row -> row.totals().bytes().orElse(-1));
          case "rate" -> Comparator.comparingDouble(row -> row.totals().rate().orElse(-1));
          case "groups" -> Comparator.comparingLong(Row::groups);
          default ->
              throw new Query.InvalidQueryException(
                  "the parameter sort must be name, partitions, records, bytes, rate or groups");
        };
    return (query.flag("descending") ? order.reversed() : order).thenComparing(byName);
  }

  private void write(JsonWriter json, Row row, Omissions omissions) {
    TopicImage topic = row.topic();
    PartitionSummary partitionSummary = PartitionSummary.of(nodeView.image(), List.of(topic));
    json.begin()
        .put("name", topic.name())
        .put("internal", topic.internal())
        .put("partitions", topic.partitions().size())
        .put("replicas", topic.partitions().getFirst().replicas().size())
        .put("offline", partitionSummary.offline())
        .put("behind", partitionSummary.behind())
        .put("moving", partitionSummary.moving())
        .put("settings", topic.configs().size());
    nodeView.image().mirrors().ownerOf(topic.id()).ifPresent(mirror -> json.put("mirror", mirror));
    row.totals().records().ifPresent(records -> json.put("records", records));
    row.totals().bytes().ifPresent(bytes -> json.put("bytes", bytes));
    row.totals().rate().ifPresent(rate -> json.put("rate", rate));
    omissions.write(json);
    json.put("groups", row.groups()).end();
  }
}
