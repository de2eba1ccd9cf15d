package io.dure.console.api;

import io.dure.admin.KeyLocation;
import io.dure.admin.KeyPlacement;
import io.dure.admin.KeyPlacement.All;
import io.dure.admin.KeyPlacement.ByKey;
import io.dure.admin.KeyPlacement.Choice;
import io.dure.admin.KeyPlacement.Only;
import io.dure.admin.KeyPlacement.Original;
import io.dure.admin.KeyPlacement.Search;
import io.dure.admin.RegistryClient;
import io.dure.console.access.RecordAccess;
import io.dure.console.records.KeyLookup;
import io.dure.console.records.RecordEditor;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.SchemaOrigin;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.rpc.RecordContent;
import io.dure.rpc.RecordContent.Header;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryResponse;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.TopicEncoder;
import io.dure.text.JsonWriter;
import io.dure.wire.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Writes new records and copies of stored records. */
record RecordWriteApi(NodeView nodeView, RecordAccess records, RecordEditor editor) {
  /** The approximate size of a single-record batch, excluding key, value and headers. */
  private static final int BATCH_OVERHEAD_BYTES = 70;

  private record Written(int partition, long offset) {}

  /**
   * Writes one record. Headers are sent as {@code header.N.key} and {@code header.N.value}, from
   * N=0. A missing value is null. The key and all values are text, or Base64 with {@code
   * base64=true}. Text is encoded with the topic's schemas, unless {@code raw=true}.
   */
  Response write(Query query, ClusterClient client) {
    query.requireOnly(
        "topic",
        "partition",
        "key",
        "value",
        "header.",
        "base64",
        "raw",
        "keySearch",
        "producer",
        "sequence");
    TopicImage topic = TopicApi.topic(nodeView, query);
    boolean base64 = query.flag("base64");
    var record =
        new RecordContent(
            bytes(query.value("key"), base64),
            bytes(query.given("value"), base64),
            headers(query, base64));
    return placeAndAppend(
        client,
        topic,
        choice(topic, query).orElseGet(ByKey::new),
        search(query),
        encoded(query, topic, record),
        WriteId.of(query));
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
   * counts against the consume quota. {@code key} and {@code value} replace those of the record.
   * Within a topic, a record whose key is unchanged keeps its partition.
   */
  Response resend(Query query, ClusterClient client) {
    query.requireOnly(
        "source",
        "sourcePartition",
        "sourceOffset",
        "topic",
        "partition",
        "key",
        "value",
        "raw",
        "keySearch",
        "producer",
        "sequence");
    TopicImage target = TopicApi.topic(nodeView, query);
    Optional<Choice> chosen = choice(target, query);
    Search search = search(query);
    String name = query.required("source");
    TopicImage source = nodeView.image().topic(name).orElseThrow(() -> RecordAccess.missing(name));
    records.requireRead(name);
    int index = (int) query.requiredNumber("sourcePartition", lastPartition(source));
    long offset = query.requiredNumber("sourceOffset", Long.MAX_VALUE - 1);
    RecordContent record = new RecordApi(nodeView).content(source, index, offset);
    records.count(BATCH_OVERHEAD_BYTES + record.sizeBytes());
    Optional<ByteBuffer> originalKey = record.key();
    Optional<String> origin = SchemaOrigin.foreign(nodeView.image(), source);
    if (origin.isPresent()) {
      boolean leaves = !origin.equals(SchemaOrigin.foreign(nodeView.image(), target));
      if (leaves || query.given("key").isPresent()) {
        requireUnambiguousId(client, source, RecordPart.KEY, record.key());
      }
      if (leaves || query.given("value").isPresent()) {
        requireUnambiguousId(client, source, RecordPart.VALUE, record.value());
      }
    }
    try {
      record = editor.edit(query.user(), record, query.given("key"), query.given("value"));
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
    // A copy within a topic adds nothing that its consumers have not met.
    if (!source.id().equals(target.id())
        || query.given("key").isPresent()
        || query.given("value").isPresent()) {
      record = encoded(query, target, record);
    }
    boolean staysInPlace = source.id().equals(target.id()) && record.key().equals(originalKey);
    Choice choice = chosen.orElseGet(() -> staysInPlace ? new Original(index) : new ByKey());
    return placeAndAppend(client, target, choice, search, record, WriteId.of(query));
  }

  /** Keeps data of a foreign topic from being encoded, or later decoded, with another schema. */
  private static void requireUnambiguousId(
      ClusterClient client, TopicImage topic, RecordPart part, Optional<ByteBuffer> data) {
    Optional<SchemaId> id = data.flatMap(it -> SchemaId.of(part, it, SchemaId.HeaderLookup.NONE));
    if (id.isPresent()) {
      var subject = Optional.of(topic.name() + "-" + part.label);
      try {
        var _ =
            client
                .registry()
                .find(
                    new RegistryQuery.GetById(id.get().number(), subject, false),
                    RegistryResponse.Entry.class);
      } catch (RegistryClient.Failed e) {
        if (e.code != RegistryResponse.Failure.STORE_FAILED) {
          throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
        }
      }
    }
  }

  private Response placeAndAppend(
      ClusterClient client,
      TopicImage topic,
      Choice choice,
      Search search,
      RecordContent record,
      Optional<WriteId> id) {
    KeyPlacement placement = place(topic, choice, search, record, id);
    var written = new ArrayList<Written>();
    for (int partition : placement.partitions()) {
      try {
        written.add(append(client, topic, partition, record, id));
      } catch (ClusterClient.Rejected e) {
        if (written.isEmpty()) {
          throw e;
        }
        throw new ClusterClient.Rejected(
            "%s; the tombstone was written to only %d of %d partitions, so write it again"
                .formatted(e.getMessage(), written.size(), placement.partitions().size()));
      }
    }
    record Notice(String code, List<Integer> partitions, String message) {}
    List<Notice> notices =
        placement.warnings().stream()
            .map(it -> new Notice(it.reason().code(), it.partitions(), it.text()))
            .toList();
    return Response.json(
        new JsonWriter()
            .begin()
            .members(written.getFirst())
            .put("written", Optional.of(written).filter(it -> it.size() > 1))
            .put("notices", Optional.of(notices).filter(it -> !it.isEmpty()))
            .end()
            .toString());
  }

  /** Follows {@link KeyPlacement}. A record without a key is written to any partition. */
  private KeyPlacement place(
      TopicImage topic, Choice choice, Search search, RecordContent record, Optional<WriteId> id) {
    int count = topic.partitions().size();
    boolean isTombstone = record.value().isEmpty();
    if (choice instanceof All && (!isTombstone || record.key().isEmpty())) {
      throw new Query.InvalidQueryException(
          "only a tombstone with a key can be written to all partitions");
    }
    if (record.key().isEmpty()) {
      int partition =
          switch (choice) {
            case Only only -> only.partition();
            case Original original -> original.partition();
            case ByKey _, All _ ->
                id.map(it -> it.partition(count))
                    .orElseGet(() -> ThreadLocalRandom.current().nextInt(count));
          };
      return new KeyPlacement(List.of(partition), List.of());
    }
    byte[] key = RecordBatches.array(record.key()).orElseThrow();
    var request =
        new KeyPlacement.Request(
            count,
            Optional.of(nodeView.isCompacted(topic)),
            isTombstone,
            choice,
            KeyHash.partition(key, count));
    return request
        .place(request.needsSearch(search) ? locate(topic, key) : KeyLocation.SKIPPED)
        .orElseThrow(() ->
            new ClusterClient.Rejected(
                "nothing was written, because the search for the key's partition is incomplete:"
                    + " the topic is large, or a partition is unavailable. Choose a partition,"
                    + " or use the command line, whose search has no time limit"));
  }

  private KeyLocation locate(TopicImage topic, byte[] key) {
    return records.mayRead(topic.name())
        ? KeyLookup.find(nodeView, topic, key)
        : new KeyLocation(List.of(), KeyLocation.Extent.DENIED);
  }

  /** Appends a record and waits until it is committed. */
  private Written append(
      ClusterClient client,
      TopicImage topic,
      int partition,
      RecordContent record,
      Optional<WriteId> id) {
    var result = new RecordBatches(nodeView, client).send(topic, partition, List.of(record), id);
    String reason =
        result.recordErrors().isEmpty()
            ? result.errorMessage()
            : result.recordErrors().getFirst().batchIndexErrorMessage();
    ClusterClient.check(result.errorCode(), reason, topic.name() + "-" + partition);
    return new Written(partition, result.baseOffset());
  }

  /** Gives a record the schemas of its topic, unless the request asks for its raw bytes. */
  private RecordContent encoded(Query query, TopicImage topic, RecordContent record) {
    if (query.flag("raw") || query.flag("base64")) {
      return record;
    }
    try {
      return editor.encoderFor(query.user(), topic.name()).apply(record);
    } catch (TopicEncoder.Unavailable e) {
      throw new ClusterClient.Rejected(String.valueOf(e.getMessage()));
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Choice> choice(TopicImage topic, Query query) {
    return query
        .value("partition")
        .map(text ->
            text.equals("all")
                ? new All()
                : new Only((int) query.number("partition", 0, 0, lastPartition(topic))));
  }

  private static Search search(Query query) {
    return switch (query.value("keySearch").orElse("auto")) {
      case "auto" -> Search.AUTO;
      case "always" -> Search.ALWAYS;
      case "never" -> Search.NEVER;
      default ->
          throw new Query.InvalidQueryException(
              "the parameter keySearch must be auto, always or never");
    };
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
