package org.apache.kafka.common.test;

import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Disables the authorizer tests for the APIs between Kafka's brokers and its share coordinator and,
 * in the suite {@code streams-protocol}, the variants of Streams tests that use classic groups.
 */
public final class SelectionCondition implements ExecutionCondition {
  private static final boolean STREAMS_PROTOCOL_ONLY =
      "streams-protocol".equals(System.getProperty("dure.suite"));

  /** The ways in which the display name of a parameterized test names the classic protocol. */
  private static final Pattern CLASSIC_VARIANT =
      Pattern.compile(
          "groupProtocol=\"?classic|CLASSIC protocol|(ProtocolEnabled|useNewProtocol)=\"?false");

  private static final Pattern SHARE_STATE_TEST =
      Pattern.compile("AuthorizerIntegrationTest.*test\\w*ShareGroupState");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (SHARE_STATE_TEST.matcher(context.getUniqueId()).find()) {
      return ConditionEvaluationResult.disabled("not supported");
    }
    if (STREAMS_PROTOCOL_ONLY && CLASSIC_VARIANT.matcher(context.getDisplayName()).find()) {
      return ConditionEvaluationResult.disabled("uses a classic group");
    }
    return ConditionEvaluationResult.enabled("");
  }
}
