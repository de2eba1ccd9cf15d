package io.dure.compat;

import static io.dure.console.http.Query.encoded;

import io.dure.compat.Protocol10Requests.Translation;
import io.dure.console.http.Query;
import io.dure.console.records.RecordParameters;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.ConsoleRequest.Backlogs;
import io.dure.rpc.ConsoleRequest.Clients;
import io.dure.rpc.ConsoleRequest.Denials;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Messages;
import io.dure.rpc.ConsoleRequest.MetricsHistory;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Rendered;
import io.dure.rpc.ConsoleRequest.Replicas;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.TypedRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Translates between typed requests and the text queries of release e4e672d3's console. A query is
 * a name followed by URL parameters; an empty string means no response. {@link ConsoleTexts}
 * converts the responses that are not passed through unchanged.
 */
final class ConsoleQueries {
  /** The response to {@code record?} if the record does not exist. */
  private static final String GONE = "gone";

  private ConsoleQueries() {}

  static Translation outgoing(ConsoleRequest<?> request) {
    return switch (request) {
      case MetricsHistory it -> toOld(it, "numbers?since=" + it.sinceMs(), Rendered::new);
      case Replicas it ->
          toOld(
              it,
              "replicas?topic=%s&from=%s&count=%s"
                  .formatted(encoded(it.topic()), it.from(), it.count()),
              Rendered::new);
      case Clients it -> toOld(it, "clients?filter=" + encoded(it.filter()), Rendered::new);
      case Messages it ->
          toOld(
              it,
              "messages?%s&limit=%s&from=%s"
                  .formatted(parameters(it.partition()), it.limit(), text(it.from())),
              Rendered::new);
      case Records it ->
          toOld(
              it,
              "records?topic=%s&from=%s&limit=%s&find=%s&at=%s"
                  .formatted(
                      encoded(it.topic()),
                      text(it.from()),
                      it.limit(),
                      encoded(it.find()),
                      RecordParameters.at(it.parts())),
              ConsoleTexts::readRecords);
      case OneRecord it ->
          toOld(
              it,
              "record?%s&offset=%s&skip=%s"
                  .formatted(parameters(it.partition()), it.offset(), it.skip()),
              text ->
                  new OneRecord.Response(
                      text.equals(GONE) ? Optional.empty() : Optional.of(new Rendered(text))));
      case Backlogs it ->
          toOld(
              it,
              it.offsets().entrySet().stream()
                  .map(each -> text(each.getKey()) + ":" + each.getValue())
                  .collect(Collectors.joining(",", "unread?at=", "")),
              ConsoleTexts::readBacklogs);
      case Sizes it ->
          toOld(
              it,
              it.partitions().stream()
                  .map(ConsoleQueries::text)
                  .collect(Collectors.joining(",", "sizes?at=", "")),
              ConsoleTexts::readSizes);
      case Denials it -> toOld(it, "denials?", ConsoleTexts::readDenials);
      default -> Protocol10Requests.unsupported();
    };
  }

  /** Translates an incoming query. An unknown or malformed query gets an empty response. */
  static Translation incoming(String text) {
    try {
      String[] parts = text.split("\\?", 2);
      return incoming(Query.of("GET", parts[0], parts[1], ""));
    } catch (Query.InvalidQueryException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Protocol10Requests.unknown();
    }
  }

  private static Translation incoming(Query query) {
    return switch (query.path()) {
      case "numbers" ->
          toTyped(new MetricsHistory(query.number("since", 0, 0, Long.MAX_VALUE)), Rendered::json);
      case "replicas" ->
          toTyped(
              new Replicas(query.required("topic"), count(query, "from"), count(query, "count")),
              Rendered::json);
      case "clients" -> toTyped(new Clients(query.value("filter").orElse("")), Rendered::json);
      case "messages" ->
          toTyped(RecordParameters.messages(query, partition(query)), Rendered::json);
      case "records" -> toTyped(RecordParameters.records(query, List.of()), ConsoleTexts::write);
      case "record" ->
          toTyped(
              RecordParameters.oneRecord(query, partition(query)),
              response -> response.record().map(Rendered::json).orElse(GONE));
      case "unread" -> {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        at(query).forEach(at -> offsets.put(ConsoleTexts.partition(at), Long.valueOf(at[2])));
        yield toTyped(new Backlogs(offsets), ConsoleTexts::write);
      }
      case "sizes" ->
          toTyped(
              new Sizes(at(query).stream().map(ConsoleTexts::partition).toList()),
              ConsoleTexts::write);
      case "denials" -> toTyped(new Denials(), ConsoleTexts::write);
      default -> Protocol10Requests.unknown();
    };
  }

  /**
   * Translates an outgoing request. A response that cannot be parsed is treated as missing; release
   * e4e672d3 formats numbers in its system locale.
   */
  private static <R> Translation toOld(
      TypedRequest<R> request, String query, Function<String, R> read) {
    var schema = RequestCodec.responseSchema(request);
    return new Translation(
        Protocol10Requests.textRequest(Protocol10Requests.CONSOLE, query),
        bytes ->
            Optional.of(Protocol10Requests.utf8(bytes))
                .filter(text -> !text.isEmpty())
                .flatMap(text -> ConsoleTexts.parse(text, read))
                .map(schema::encode));
  }

  private static <R> Translation toTyped(TypedRequest<R> request, Function<R, String> write) {
    return Protocol10Requests.toTyped(
        request, response -> StandardCharsets.UTF_8.encode(write.apply(response)));
  }

  private static String parameters(TopicPartition partition) {
    return "topic=" + encoded(partition.topic()) + "&partition=" + partition.partition();
  }

  private static String text(TopicPartition partition) {
    return partition.topic() + ":" + partition.partition();
  }

  private static String text(From from) {
    return encoded(
        switch (from) {
          case From.Earliest _ -> "earliest";
          case From.Latest _ -> "latest";
          case From.Offset(long offset) -> "offset:" + offset;
          case From.Time(long timestampMs) -> "time:" + timestampMs;
        });
  }

  private static TopicPartition partition(Query query) {
    return new TopicPartition(query.required("topic"), count(query, "partition"));
  }

  private static int count(Query query, String name) {
    return (int) query.number(name, 0, 0, Integer.MAX_VALUE);
  }

  private static List<String[]> at(Query query) {
    return Arrays.stream(query.required("at").split(",", -1)).map(at -> at.split(":", -1)).toList();
  }
}
