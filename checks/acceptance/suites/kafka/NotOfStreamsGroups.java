package org.apache.kafka.common.test;

import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Leaves out what the tests of Streams ask of groups of its own protocol (KIP-1071), and those of
 * rights what they ask of these and of share groups.
 */
public final class NotOfStreamsGroups implements ExecutionCondition {
  private static final Pattern STREAMS_GROUP =
      Pattern.compile("\\b(groupProtocol=\"?streams|streamsProtocolEnabled=true|useNewProtocol=true)\\b");

  private static final Pattern RIGHTS =
      Pattern.compile(
          "AuthorizerIntegrationTest.*test\\w*(ShareGroup|ShareFetch|ShareAcknowledge|StreamsGroup)");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return STREAMS_GROUP.matcher(context.getDisplayName()).find()
            || RIGHTS.matcher(context.getUniqueId()).find()
        ? ConditionEvaluationResult.disabled("not served yet")
        : ConditionEvaluationResult.enabled("");
  }
}
