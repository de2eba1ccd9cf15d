package io.dure.wire;

import java.util.Arrays;
import java.util.Locale;
import org.apache.kafka.common.protocol.ApiKeys;

/** Groups of APIs that are reported together, because there are too many to monitor each. */
public enum RequestKind {
  PRODUCE,
  FETCH,
  METADATA,
  OFFSETS,
  GROUP,
  TRANSACTION,
  ADMIN;

  private static final RequestKind[] BY_API = kinds();

  public static RequestKind of(short apiKey) {
    return apiKey < BY_API.length ? BY_API[apiKey] : ADMIN;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  private static RequestKind[] kinds() {
    int last = Arrays.stream(ApiKeys.values()).mapToInt(api -> api.id).max().orElse(0);
    var kinds = new RequestKind[last + 1];
    Arrays.fill(kinds, ADMIN);
    for (ApiKeys api : ApiKeys.values()) {
      kinds[api.id] = kindOf(api);
    }
    return kinds;
  }

  private static RequestKind kindOf(ApiKeys api) {
    return switch (api) {
      case PRODUCE -> PRODUCE;
      case FETCH, SHARE_FETCH -> FETCH;
      case METADATA, API_VERSIONS, FIND_COORDINATOR, DESCRIBE_CLUSTER, DESCRIBE_TOPIC_PARTITIONS ->
          METADATA;
      case LIST_OFFSETS,
          OFFSET_COMMIT,
          OFFSET_FETCH,
          OFFSET_FOR_LEADER_EPOCH,
          SHARE_ACKNOWLEDGE,
          DESCRIBE_SHARE_GROUP_OFFSETS ->
          OFFSETS;
      case JOIN_GROUP,
          SYNC_GROUP,
          HEARTBEAT,
          LEAVE_GROUP,
          CONSUMER_GROUP_HEARTBEAT,
          CONSUMER_GROUP_DESCRIBE,
          STREAMS_GROUP_HEARTBEAT,
          STREAMS_GROUP_DESCRIBE,
          SHARE_GROUP_HEARTBEAT,
          SHARE_GROUP_DESCRIBE ->
          GROUP;
      case INIT_PRODUCER_ID,
          ADD_PARTITIONS_TO_TXN,
          ADD_OFFSETS_TO_TXN,
          TXN_OFFSET_COMMIT,
          END_TXN,
          WRITE_TXN_MARKERS ->
          TRANSACTION;
      default -> ADMIN;
    };
  }
}
