package org.apache.kafka.common.test;

import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Disables the Streams tests that use streams groups (KIP-1071), and the authorizer tests for
 * streams groups and for the APIs between Kafka's brokers and its share coordinator.
 */
public final class UnsupportedGroupsCondition implements ExecutionCondition {
  private static final Pattern STREAMS_GROUP =
      Pattern.compile(
          "\\b(groupProtocol=\"?streams|streamsProtocolEnabled=true|useNewProtocol=true)\\b");

  private static final Pattern AUTHORIZER_TESTS =
      Pattern.compile("AuthorizerIntegrationTest.*test\\w*(ShareGroupState|StreamsGroup)");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return STREAMS_GROUP.matcher(context.getDisplayName()).find()
            || AUTHORIZER_TESTS.matcher(context.getUniqueId()).find()
        ? ConditionEvaluationResult.disabled("not supported")
        : ConditionEvaluationResult.enabled("");
  }
}
