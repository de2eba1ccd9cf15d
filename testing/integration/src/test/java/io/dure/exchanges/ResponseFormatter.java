package io.dure.exchanges;

import io.dure.conformance.Fields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Formats responses as comparable lines of text that contain the serialized fields, with error
 * codes by name. Broker-specific IDs are replaced with placeholders: #1 for the first ID, and so
 * on. Unordered lists are sorted. Not thread-safe.
 */
final class ResponseFormatter {
  private static final Pattern ID_IN_TEXT =
      Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}");

  private static final Pattern TIME = Pattern.compile("-?\\d{13,}");

  /** Matches the dump of Kafka's internal request object that some error messages contain. */
  private static final Pattern OBJECT = Pattern.compile("Request\\(processor=.*\\)");

  /** The numeric fields that each broker assigns, mapped to their sentinel values. */
  private static final Map<String, Long> NUMBERS = Map.of("producer_id", -1L, "session_id", 0L);

  /** Fields whose values depend on the broker or on the current time. */
  private static final Set<String> VARIABLE_FIELDS =
      Set.of(
          "port",
          "log_dir",
          "last_fetch_timestamp",
          "last_caught_up_timestamp",
          "last_timestamp",
          "endpoint_information_epoch");

  /** Lists that Kafka builds from hash tables, so their order is unspecified. */
  private static final Set<String> UNORDERED =
      Set.of(
          "DESCRIBE_GROUPS.groups",
          "DESCRIBE_GROUPS.members",
          "CONSUMER_GROUP_DESCRIBE.subscribed_topic_names",
          "CONSUMER_GROUP_DESCRIBE.topic_partitions",
          "SHARE_GROUP_HEARTBEAT.topic_partitions",
          "SHARE_GROUP_DESCRIBE.groups",
          "SHARE_GROUP_DESCRIBE.members",
          "SHARE_GROUP_DESCRIBE.subscribed_topic_names",
          "SHARE_GROUP_DESCRIBE.topic_partitions",
          "STREAMS_GROUP_HEARTBEAT.active_tasks",
          "STREAMS_GROUP_HEARTBEAT.standby_tasks",
          "STREAMS_GROUP_HEARTBEAT.partitions_by_user_endpoint",
          "STREAMS_GROUP_HEARTBEAT.active_partitions",
          "STREAMS_GROUP_HEARTBEAT.standby_partitions",
          "STREAMS_GROUP_DESCRIBE.groups",
          "STREAMS_GROUP_DESCRIBE.members",
          "SHARE_FETCH.responses",
          "SHARE_ACKNOWLEDGE.responses",
          "DESCRIBE_SHARE_GROUP_OFFSETS.topics",
          "DESCRIBE_SHARE_GROUP_OFFSETS.partitions",
          "ALTER_SHARE_GROUP_OFFSETS.responses",
          "ALTER_SHARE_GROUP_OFFSETS.partitions",
          "DELETE_SHARE_GROUP_OFFSETS.responses",
          "JOIN_GROUP.members",
          "DELETE_GROUPS.results",
          "LIST_GROUPS.groups",
          "OFFSET_COMMIT.topics",
          "OFFSET_DELETE.partitions",
          "OFFSET_FETCH.groups",
          "OFFSET_FETCH.topics",
          "OFFSET_FETCH.partitions",
          "METADATA.topics",
          "METADATA.partitions",
          "METADATA.brokers",
          "PRODUCE.responses",
          "PRODUCE.partition_responses",
          "CREATE_TOPICS.topics",
          "CREATE_TOPICS.configs",
          "CREATE_PARTITIONS.results",
          "DELETE_TOPICS.responses",
          "DELETE_RECORDS.topics",
          "ALTER_CONFIGS.responses",
          "INCREMENTAL_ALTER_CONFIGS.responses",
          "DESCRIBE_ACLS.resources",
          "DESCRIBE_ACLS.acls",
          "DESCRIBE_CLIENT_QUOTAS.entries",
          "DESCRIBE_CLIENT_QUOTAS.values",
          "DESCRIBE_CLIENT_QUOTAS.entity",
          "ALTER_CLIENT_QUOTAS.entries",
          "ALTER_CLIENT_QUOTAS.entity",
          "DESCRIBE_USER_SCRAM_CREDENTIALS.results",
          "DESCRIBE_USER_SCRAM_CREDENTIALS.credential_infos",
          "ALTER_USER_SCRAM_CREDENTIALS.results",
          "DELETE_ACLS.matching_acls",
          "CONSUMER_GROUP_DESCRIBE.groups",
          "CONSUMER_GROUP_HEARTBEAT.topic_partitions",
          "OFFSET_DELETE.topics",
          "TXN_OFFSET_COMMIT.topics",
          "LIST_OFFSETS.topics",
          "FETCH.responses",
          "DESCRIBE_TOPIC_PARTITIONS.topics",
          "OFFSET_FOR_LEADER_EPOCH.topics",
          "DESCRIBE_CONFIGS.configs",
          "DESCRIBE_LOG_DIRS.topics",
          "DESCRIBE_LOG_DIRS.partitions",
          "ALTER_REPLICA_LOG_DIRS.partitions",
          "LIST_CONFIG_RESOURCES.config_resources",
          "ADD_PARTITIONS_TO_TXN.results_by_partition",
          "LIST_TRANSACTIONS.transaction_states",
          "DESCRIBE_TRANSACTIONS.topics",
          "WRITE_TXN_MARKERS.markers",
          "GET_TELEMETRY_SUBSCRIPTIONS.requested_metrics");

  /** APIs whose leader epochs are not compared because brokers use different initial epochs. */
  private static final Set<String> EPOCHLESS =
      Set.of("METADATA", "DESCRIBE_TOPIC_PARTITIONS", "DESCRIBE_PRODUCERS");

  private final Map<String, String> names = new HashMap<>();

  /** Restarts ID numbering at #1. */
  void resetIds() {
    names.clear();
  }

  String of(ApiKeys api, int version, ApiMessage response) {
    short v = (short) version;
    var cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(response.size(cache, v));
    response.write(new ByteBufferAccessor(bytes), cache, v);
    return fields(api, Fields.of(api.messageType.responseSchemas()[version], bytes.flip()), true);
  }

  private String fields(ApiKeys api, Fields fields, boolean naming) {
    List<String> shown = new ArrayList<>();
    for (Fields.Named each : fields.named()) {
      boolean unthrottled =
          each.name().equals("throttle_time_ms") && each.value() instanceof Integer ms && ms == 0;
      if (!unthrottled) {
        boolean words =
            each.name().equals("status_detail")
                || (each.name().endsWith("error_message") && !succeeded(fields, each.name()));
        shown.add(
            each.name()
                + ": "
                + (words ? words(each.value()) : value(api, each.name(), each.value(), naming)));
      }
    }
    return "{" + String.join(", ", shown) + "}";
  }

  /**
   * Returns true if the error code that belongs to a message field is 0. A structure without an
   * error code is treated as part of an error.
   */
  private static boolean succeeded(Fields fields, String messageField) {
    String codeField = messageField.replace("error_message", "error_code");
    return fields.named().stream()
        .anyMatch(each ->
            each.name().equals(codeField) && each.value() instanceof Short code && code == 0);
  }

  /**
   * Formats an error message in double quotes, which {@link Comparison} uses to find and ignore it.
   */
  private static String words(@Nullable Object text) {
    String line = String.valueOf(text).replace('"', '”').replace('\n', '⏎');
    String readable = OBJECT.matcher(line).replaceAll("…");
    return '"' + TIME.matcher(readable).replaceAll("…") + '"';
  }

  /**
   * Formats a value. If {@code naming} is false, no new placeholders are assigned; this mode is
   * used for sorting.
   */
  private String value(ApiKeys api, String name, @Nullable Object value, boolean naming) {
    if (VARIABLE_FIELDS.contains(name)
        || (name.equals("leader_epoch") && EPOCHLESS.contains(api.name()))) {
      return "…";
    }
    return switch (value) {
      case null -> "null";
      case Fields fields -> fields(api, fields, naming);
      case List<?> list -> list(api, name, list, naming);
      case Short code when name.endsWith("error_code") -> Errors.forCode(code).name();
      case Uuid id -> id.equals(Uuid.ZERO_UUID) ? "none" : name(id.toString(), naming);
      case Number number
          when NUMBERS.containsKey(name) && number.longValue() != NUMBERS.get(name) ->
          name(name + number, naming);
      case String text when name.equals("cluster_id") -> name(text, naming);
      case String text -> quoted(ID_IN_TEXT.matcher(text).replaceAll(id -> name(id, naming)));
      case ByteBuffer bytes -> bytes(bytes);
      case byte[] bytes -> bytes(ByteBuffer.wrap(bytes));
      case MemoryRecords records -> batches(records, naming);
      default -> value.toString();
    };
  }

  private String list(ApiKeys api, String name, List<?> list, boolean naming) {
    List<@Nullable Object> ordered = new ArrayList<>(list);
    if (UNORDERED.contains(api + "." + name)) {
      ordered.sort((a, b) -> value(api, name, a, false).compareTo(value(api, name, b, false)));
    }
    return "["
        + String.join(", ", ordered.stream().map(each -> value(api, name, each, naming)).toList())
        + "]";
  }

  private String name(MatchResult found, boolean naming) {
    return name(found.group(), naming);
  }

  private String name(String id, boolean naming) {
    if (!naming) {
      return names.getOrDefault(id, "~");
    }
    return names.computeIfAbsent(id, _ -> "#" + (names.size() + 1));
  }

  /** Formats a string on one line in single quotes, replacing any embedded single quotes. */
  private static String quoted(String text) {
    String line = text.replace("'", "’").replace("\n", "⏎");
    return "'"
        + (line.length() > 300
            ? line.substring(0, 300) + "… " + line.length() + " characters"
            : line)
        + "'";
  }

  private static String bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes.length == 0 ? "no bytes" : "0x" + HexFormat.of().formatHex(bytes);
  }

  private String batches(MemoryRecords records, boolean naming) {
    List<String> shown = new ArrayList<>();
    for (MutableRecordBatch batch : records.batches()) {
      var text = new StringBuilder();
      text.append(batch.baseOffset()).append("..").append(batch.lastOffset());
      text.append(batch.countOrNull() == null ? "" : " of " + batch.countOrNull());
      text.append(' ').append(batch.compressionType().name);
      if (batch.isControlBatch()) {
        text.append(" control");
      }
      if (batch.hasProducerId()) {
        text.append(" by ").append(name("producer_id" + batch.producerId(), naming));
        text.append(" epoch ").append(batch.producerEpoch());
        text.append(" sequence ").append(batch.baseSequence());
        text.append(batch.isTransactional() ? " in a transaction" : "");
      }
      shown.add(text.toString());
    }
    return "[" + String.join("; ", shown) + "]";
  }
}
