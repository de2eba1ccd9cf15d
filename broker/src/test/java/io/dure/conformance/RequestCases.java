package io.dure.conformance;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The test requests for every API, which are sent in every advertised version. For a new API, add a
 * minimal request and a request with all fields set to the class for its family.
 */
final class RequestCases {
  private static final Map<ApiKeys, List<RequestCase>> ALL = new EnumMap<>(ApiKeys.class);

  static {
    DataRequestCases.addTo(ALL);
    TopicRequestCases.addTo(ALL);
    ClusterRequestCases.addTo(ALL);
    SecurityRequestCases.addTo(ALL);
    GroupRequestCases.addTo(ALL);
    ShareRequestCases.addTo(ALL);
    StreamsRequestCases.addTo(ALL);
    TransactionRequestCases.addTo(ALL);
  }

  private RequestCases() {}

  static Map<ApiKeys, List<RequestCase>> all() {
    return Collections.unmodifiableMap(ALL);
  }
}
