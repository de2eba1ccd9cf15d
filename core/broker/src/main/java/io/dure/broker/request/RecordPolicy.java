package io.dure.broker.request;

import io.dure.config.TopicKeys;
import io.dure.metadata.TopicSettings;
import java.util.Optional;

/**
 * The settings by which a topic checks the contents of its records.
 *
 * @param rule empty if the topic has none
 */
public record RecordPolicy(
    Contents contents, String rule, boolean requiresKeyId, boolean requiresValueId) {
  /** What happens to a record that does not match its schema or the rule. */
  public enum Contents {
    UNCHECKED,
    WARN,
    REJECT
  }

  /** Returns empty if the topic checks nothing. */
  public static Optional<RecordPolicy> of(TopicSettings topic) {
    String rule = topic.get(TopicKeys.RECORD_RULE).strip();
    var policy =
        new RecordPolicy(
            switch (topic.get(TopicKeys.SCHEMA_VALIDATION)) {
              case "warn" -> Contents.WARN;
              case "reject" -> Contents.REJECT;
              default -> rule.isEmpty() ? Contents.UNCHECKED : Contents.REJECT;
            },
            rule,
            topic.get(TopicKeys.KEY_ID_VALIDATION),
            topic.get(TopicKeys.VALUE_ID_VALIDATION));
    return Optional.of(policy).filter(it -> it.decodes() || it.mayReject());
  }

  /** Returns whether records are decoded, which can take much longer than reading them. */
  public boolean decodes() {
    return contents != Contents.UNCHECKED;
  }

  public boolean mayReject() {
    return contents == Contents.REJECT || requiresKeyId || requiresValueId;
  }
}
