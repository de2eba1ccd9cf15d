package io.dure.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dure.admin.DeadLetter;
import io.dure.admin.DeadLetterList;
import io.dure.admin.RecordStates;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.DeadRecords;
import io.dure.schema.ExactJson;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Raw;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Serves the dead letters that {@code queue dead} lists, newest first. Each response is a page of
 * an ordinary search of the dead-letter topic, so it has that search's cursor and gaps, and may be
 * empty. A record that has failed several times can be on several pages.
 *
 * @param nodeView the node as the user sees it
 * @param client sends requests as the user
 */
record DeadLetterApi(NodeView nodeView, VisibleGroups groups, ClusterClient client) {
  /** No lookup of states starts after this time, so that the browser receives a response. */
  private static final long LOOKUPS_NS = TimeUnit.SECONDS.toNanos(3);

  private record Found(DeadLetter letter, JsonNode record) {}

  private record Row(
      String topic,
      Optional<String> topicId,
      int partition,
      long offset,
      String state,
      Optional<Long> deliveries,
      Optional<String> reason,
      Optional<String> copyError,
      Raw record) {
    Row(DeadLetterList.Entry<Found> entry) {
      this(
          entry.source().partition().topic(),
          entry.source().topicId(),
          entry.source().partition().partition(),
          entry.source().offset(),
          entry.state().name().toLowerCase(Locale.ROOT),
          entry.shown().letter().deliveries(),
          entry.shown().letter().reason(),
          entry.shown().letter().copyError(),
          new Raw(entry.shown().record().toString()));
    }
  }

  /** Lists a page of the dead-letter {@code topic}. The caller checks permissions and quotas. */
  Response list(Query query) throws IOException {
    query.requireOnly("group", "topic", "at", "limit");
    String group = groups.requested(query).id();
    var search = with(query, Map.of("header", DeadLetter.HEADER_PREFIX + "group=" + group));
    Response response = new RecordApi(nodeView).page(search);
    if (response.status() != 200) {
      return response;
    }
    var page = (ObjectNode) ExactJson.MAPPER.readTree(response.body());
    List<Found> found = new ArrayList<>();
    for (JsonNode record : page.remove("records")) {
      Map<String, String> headers = headers(query, record);
      DeadLetter.of(group, name -> Optional.ofNullable(headers.get(name)))
          .ifPresent(letter -> found.add(new Found(letter, record)));
    }
    var json = new JsonWriter().begin();
    page.properties().forEach(it -> json.raw(it.getKey(), it.getValue().toString()));
    return Response.json(json.put("letters", select(group, found)).end().toString());
  }

  private List<Row> select(String group, List<Found> newestFirst) {
    long startNs = System.nanoTime();
    var states = new RecordStates(group, request -> states(request, startNs));
    var list = new DeadLetterList<Found>(states, newestFirst.size(), false);
    try {
      for (Found each : newestFirst.reversed()) {
        list.add(each.letter().source(), each.record().path("time").asLong(), each);
      }
      return list.finish().reversed().stream().map(Row::new).toList();
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException("this lookup throws no checked exception", e);
    }
  }

  /** A dead letter remains listed while its source is unavailable, or hidden from the user. */
  private DeadRecords states(DescribeDeadRecords request, long startNs) {
    DeadRecords unknown = DeadRecords.all(request.offsets(), DeadRecords.State.UNKNOWN);
    if (isHidden(request.topic()) || System.nanoTime() - startNs > LOOKUPS_NS) {
      return unknown;
    }
    try {
      DeadRecords found = client.send(request, ClusterClient.READ_TIMEOUT_MS);
      return found.topic().filter(this::isHidden).isPresent() ? unknown : found;
    } catch (ClusterClient.Rejected _) {
      return unknown;
    }
  }

  private boolean isHidden(String topic) {
    return !groups.permissions().showsTopic(topic);
  }

  /** Returns the last header of each name. Reads the record again if the excerpt lacks some. */
  private Map<String, String> headers(Query query, JsonNode excerpt) throws IOException {
    JsonNode headers = excerpt.path("headers");
    if (headers.size() < excerpt.path("headerCount").asInt()
        || headers.valueStream().anyMatch(it -> value(it).length < it.path("valueSize").asInt())) {
      // These types need no schema registry.
      var position =
          Map.of(
              "partition",
              excerpt.path("partition").asText(),
              "offset",
              excerpt.path("offset").asText(),
              "keyType",
              "string",
              "valueType",
              "string");
      // A record that has been deleted meanwhile has no headers.
      Response whole = new RecordApi(nodeView).one(with(query, position));
      headers = ExactJson.MAPPER.readTree(whole.body()).path("headers");
    }
    Map<String, String> last = new HashMap<>();
    for (JsonNode header : headers) {
      last.compute(
          header.path("key").asText(),
          (_, _) -> header.has("value") ? new String(value(header), UTF_8) : null);
    }
    return last;
  }

  private static byte[] value(JsonNode header) {
    return Base64.getDecoder().decode(header.path("value").asText());
  }

  private static Query with(Query query, Map<String, String> more) {
    Map<String, String> values = new HashMap<>(query.values());
    values.putAll(more);
    return new Query(query.method(), query.path(), values, query.user());
  }
}
