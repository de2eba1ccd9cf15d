package io.dure.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.console.access.UserPermissions;
import io.dure.console.api.PostedRecords.Posted;
import io.dure.console.node.UserClients;
import io.dure.console.records.RecordEditor;
import io.dure.http.Query;
import io.dure.http.RecordPosts;
import io.dure.http.Response;
import io.dure.http.login.Accounts;
import io.dure.http.login.ConsoleUser;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.NodeView;
import io.dure.rpc.RecordContent;
import io.dure.schema.TopicEncoder;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import io.dure.wire.KeyHash;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the records of {@code POST /topics/NAME} with the permissions and quotas of the request's
 * user. The responses have the format of Confluent's REST Proxy v2. Thread-safe.
 */
public record TopicPosts(NodeView nodeView, UserClients clients, RecordEditor editor)
    implements RecordPosts {
  /** Kafka's errors that a repetition can end, and the others. */
  private static final int RETRIABLE = 50003;

  private static final int NOT_RETRIABLE = 50002;

  /**
   * The outcome of one record.
   *
   * @param status 200 if the record is stored at the offset
   */
  private record Outcome(int partition, long offset, int status, String error) {
    Map<String, Object> json() {
      boolean isStored = status == 200;
      return Json.object(
          "partition", Optional.of(partition).filter(_ -> isStored),
          "offset", Optional.of(offset).filter(_ -> isStored),
          "error_code",
              Optional.of(status == 503 ? RETRIABLE : NOT_RETRIABLE).filter(_ -> !isStored),
          "error", Optional.of(error).filter(_ -> !isStored));
    }
  }

  @Override
  public Response post(
      String name, String contentType, Query query, byte[] body, Optional<Accounts> accounts) {
    try {
      PostedRecords.Format format =
          PostedRecords.Format.of(contentType)
              .orElseThrow(() ->
                  new Rejected(
                      415,
                      "the header Content-Type must be "
                          + Stream.of(PostedRecords.Format.values())
                              .map(it -> it.mediaType)
                              .collect(Collectors.joining(" or "))));
      new UserPermissions(query.user(), accounts)
          .require(AclOperation.WRITE, ResourceType.TOPIC, name);
      TopicImage topic =
          nodeView
              .image()
              .topic(name)
              .orElseThrow(() -> new Rejected(404, "topic " + name + " does not exist"));
      List<Posted> records = PostedRecords.read(format, query, body);
      if (query.value("raw").filter(it -> !it.matches("true|false")).isPresent()) {
        throw new IllegalArgumentException("the parameter raw must be true or false");
      }
      boolean isRaw = query.flag("raw") || format == PostedRecords.Format.BINARY_RECORDS;
      return write(topic, query.user(), isRaw ? records : encoded(records, query.user(), name));
    } catch (IllegalArgumentException | Query.InvalidQueryException e) {
      return failure(422, String.valueOf(e.getMessage()), Map.of());
    } catch (Rejected e) {
      Response response = failure(statusOf(e), String.valueOf(e.getMessage()), Map.of());
      return e.retryAfterSeconds() == 0
          ? response
          : response.with("Retry-After", "" + e.retryAfterSeconds());
    }
  }

  private static int statusOf(Rejected rejected) {
    return rejected.status() == 409 || rejected.status() > 500 ? 503 : rejected.status();
  }

  private List<Posted> encoded(List<Posted> records, ConsoleUser user, String topic) {
    UnaryOperator<RecordContent> encoder = editor.encoderFor(user, topic);
    List<Posted> encoded = new ArrayList<>();
    for (Posted record : records) {
      try {
        encoded.add(new Posted(encoder.apply(record.content()), record.partition()));
      } catch (TopicEncoder.Unavailable e) {
        throw new Rejected(String.valueOf(e.getMessage()));
      } catch (IllegalArgumentException e) {
        String prefix = records.size() == 1 ? "" : "records[" + encoded.size() + "]: ";
        throw new IllegalArgumentException(prefix + e.getMessage(), e);
      }
    }
    return encoded;
  }

  private Response write(TopicImage topic, ConsoleUser user, List<Posted> records) {
    var batches = new RecordBatches(nodeView, clients.clientOf(Optional.of(user)));
    var outcomes = new Outcome[records.size()];
    Optional<Outcome> failed = Optional.empty();
    for (Map.Entry<Integer, List<Integer>> batch : byPartition(topic, records).entrySet()) {
      List<Integer> indexes = batch.getValue();
      Outcome first =
          failed
              .map(it ->
                  new Outcome(-1, -1, it.status(), "not sent after the failure of another record"))
              .orElseGet(() -> send(batches, topic, batch.getKey(), indexes, records));
      for (int i = 0; i < indexes.size(); i++) {
        outcomes[indexes.get(i)] =
            new Outcome(first.partition(), first.offset() + i, first.status(), first.error());
      }
      failed = failed.or(() -> Optional.of(first).filter(it -> it.status() != 200));
    }
    Map<String, Object> result =
        Json.object(
            "offsets", Stream.of(outcomes).map(Outcome::json).toList(),
            "key_schema_id", Optional.empty(),
            "value_schema_id", Optional.empty());
    return failed
        .map(it -> failure(it.status(), it.error(), result))
        .orElseGet(() -> Response.json(Json.write(result)));
  }

  /** Returns the indexes of the records. Those without a key share a partition, and so a batch. */
  private Map<Integer, List<Integer>> byPartition(TopicImage topic, List<Posted> records) {
    int count = topic.partitions().size();
    List<Integer> led =
        IntStream.range(0, count)
            .filter(it -> topic.partitions().get(it).leader().isPresent())
            .boxed()
            .toList();
    int any = led.isEmpty() ? 0 : led.get(ThreadLocalRandom.current().nextInt(led.size()));
    Map<Integer, List<Integer>> indexes = new LinkedHashMap<>();
    for (int i = 0; i < records.size(); i++) {
      Posted record = records.get(i);
      int partition =
          record
              .partition()
              .or(() ->
                  RecordBatches.array(record.content().key())
                      .map(it -> KeyHash.partition(it, count)))
              .orElse(any);
      if (partition < 0 || partition >= count) {
        throw new Rejected(404, "topic %s has no partition %d".formatted(topic.name(), partition));
      }
      indexes.computeIfAbsent(partition, _ -> new ArrayList<>()).add(i);
    }
    return indexes;
  }

  /** Returns the outcome of the batch's first record. */
  private static Outcome send(
      RecordBatches batches,
      TopicImage topic,
      int partition,
      List<Integer> indexes,
      List<Posted> records) {
    try {
      var result =
          batches.send(
              topic,
              partition,
              indexes.stream().map(it -> records.get(it).content()).toList(),
              Optional.empty());
      WireError error = WireError.of(result.errorCode());
      String reason =
          result.recordErrors().stream()
              .findFirst()
              .map(it ->
                  (records.size() == 1 ? "" : "records[" + indexes.get(it.batchIndex()) + "]: ")
                      + it.batchIndexErrorMessage())
              .orElseGet(() -> error.describe(result.errorMessage()));
      return new Outcome(partition, result.baseOffset(), statusOf(error), reason);
    } catch (Rejected e) {
      return new Outcome(partition, -1, statusOf(e), String.valueOf(e.getMessage()));
    }
  }

  private static int statusOf(WireError error) {
    return switch (error) {
      case NONE -> 200;
      case MESSAGE_TOO_LARGE -> 413;
      case INVALID_RECORD, INVALID_TIMESTAMP, INVALID_TOPIC_EXCEPTION, POLICY_VIOLATION -> 422;
      case TOPIC_AUTHORIZATION_FAILED -> 403;
      default -> 503;
    };
  }

  private static Response failure(int status, String message, Map<String, Object> more) {
    Map<String, Object> json = Json.object("error_code", 100 * status + 1, "message", message);
    json.putAll(more);
    return new Response(
        status, "application/json; charset=utf-8", Json.write(json).getBytes(UTF_8));
  }
}
