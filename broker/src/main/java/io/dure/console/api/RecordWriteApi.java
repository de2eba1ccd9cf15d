package io.dure.console.api;

import io.dure.console.access.ConsoleQuotas;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.NodeView;
import io.dure.console.node.UserQuotas.Kind;
import io.dure.console.records.RecordWriter;
import io.dure.metadata.TopicImage;
import io.dure.rpc.RecordContent;
import io.dure.rpc.RecordContent.Header;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes new records and copies of stored records. The route checks the WRITE permission on {@code
 * topic} and the produce quota.
 */
final class RecordWriteApi {
  /** The approximate size of a single-record batch, excluding key, value and headers. */
  private static final int BATCH_OVERHEAD_BYTES = 70;

  private final NodeView nodeView;
  private final RecordWriter writer;
  private final UserPermissions permissions;
  private final ConsoleQuotas quotas;

  RecordWriteApi(
      NodeView nodeView, RecordWriter writer, UserPermissions permissions, ConsoleQuotas quotas) {
    this.nodeView = nodeView;
    this.writer = writer;
    this.permissions = permissions;
    this.quotas = quotas;
  }

  /**
   * Writes one record. Headers are sent as {@code header.N.key} and {@code header.N.value}, from
   * N=0. A missing value is null. The key and all values are text, or Base64 with {@code
   * base64=true}.
   */
  Response write(Query query) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    boolean base64 = query.flag("base64");
    var record =
        new RecordContent(
            bytes(query.value("key"), base64),
            bytes(query.given("value"), base64),
            headers(query, base64));
    return append(topic, partition(topic, query), record);
  }

  private static List<Header> headers(Query query, boolean base64) {
    Map<String, String> left = new HashMap<>(query.values());
    List<Header> headers = new ArrayList<>();
    for (String name = left.remove("header.0.key");
        name != null;
        name = left.remove("header." + headers.size() + ".key")) {
      String value = left.remove("header." + headers.size() + ".value");
      headers.add(new Header(name, bytes(Optional.ofNullable(value), base64)));
    }
    if (left.keySet().stream().anyMatch(name -> name.startsWith("header."))) {
      throw new Query.InvalidQueryException(
          "headers must be sent as header.N.key and header.N.value, numbered from 0 without gaps");
    }
    return headers;
  }

  /**
   * Writes the exact key, value and headers of the record at {@code source}, {@code
   * sourcePartition} and {@code sourceOffset}. Requires the READ permission on the source, and
   * counts against the consume quota.
   */
  Response resend(Query query) throws IOException {
    TopicImage target = TopicApi.topic(nodeView, query);
    Optional<Integer> partition = partition(target, query);
    String name = query.required("source");
    Optional<TopicImage> source = nodeView.image().topic(name);
    if (source.isEmpty()) {
      return Response.rejected(
          404,
          "topic %s does not exist, or you do not have permission to describe it".formatted(name));
    }
    permissions.require(AclOperation.READ, ResourceType.TOPIC, name);
    int sourcePartition = (int) required(query, "sourcePartition", lastPartition(source.get()));
    long offset = required(query, "sourceOffset", Long.MAX_VALUE - 1);
    return quotas
        .limiting(
            Kind.CONSUME,
            _ -> {
              RecordContent record = new RecordApi(nodeView).content(name, sourcePartition, offset);
              quotas.count(Kind.CONSUME, BATCH_OVERHEAD_BYTES + record.sizeBytes());
              return append(target, partition, record);
            })
        .answer(query);
  }

  private Response append(TopicImage topic, Optional<Integer> partition, RecordContent record) {
    quotas.count(Kind.PRODUCE, BATCH_OVERHEAD_BYTES + record.sizeBytes());
    RecordWriter.Written written = writer.write(topic.name(), partition, record);
    return Response.json(
        new JsonWriter()
            .begin()
            .put("partition", written.partition())
            .put("offset", written.offset())
            .end()
            .toString());
  }

  private static long required(Query query, String name, long most) {
    var _ = query.required(name);
    return query.number(name, 0, 0, most);
  }

  private static Optional<Integer> partition(TopicImage topic, Query query) {
    return query
        .value("partition")
        .map(_ -> (int) query.number("partition", 0, 0, lastPartition(topic)));
  }

  private static long lastPartition(TopicImage topic) {
    return topic.partitions().size() - 1L;
  }

  private static Optional<ByteBuffer> bytes(Optional<String> text, boolean base64) {
    try {
      return text.map(given ->
          ByteBuffer.wrap(
              base64 ? Base64.getDecoder().decode(given) : given.getBytes(StandardCharsets.UTF_8)));
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException("the key or value is not valid Base64");
    }
  }
}
