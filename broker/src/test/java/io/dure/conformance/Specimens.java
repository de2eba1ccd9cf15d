package io.dure.conformance;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The test requests of every API; they are sent in every announced version. A new API gets its
 * requests in the family where it belongs: a minimal one, and one with all fields set.
 */
final class Specimens {
  private static final Map<ApiKeys, List<Specimen>> ALL = new EnumMap<>(ApiKeys.class);

  static {
    DataSpecimens.addTo(ALL);
    TopicSpecimens.addTo(ALL);
    ClusterSpecimens.addTo(ALL);
    SecuritySpecimens.addTo(ALL);
    GroupSpecimens.addTo(ALL);
    TransactionSpecimens.addTo(ALL);
  }

  private Specimens() {}

  static Map<ApiKeys, List<Specimen>> all() {
    return Collections.unmodifiableMap(ALL);
  }
}
