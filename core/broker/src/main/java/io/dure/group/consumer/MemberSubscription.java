package io.dure.group.consumer;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A member's subscription and client information.
 *
 * @param regex a topic pattern in RE2 syntax, in addition to {@code topics}
 * @param assignor the member's preferred server-side assignor
 * @param classic present if the member uses the classic protocol
 */
public record MemberSubscription(
    Optional<String> instanceId,
    Optional<String> rackId,
    String clientId,
    String clientHost,
    int rebalanceTimeoutMs,
    Set<String> topics,
    Optional<String> regex,
    Optional<String> assignor,
    Optional<ClassicMemberMetadata> classic) {
  public static final MemberSubscription UNKNOWN =
      new MemberSubscription(
          Optional.empty(),
          Optional.empty(),
          "",
          "",
          -1,
          Set.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public MemberSubscription {
    topics = Collections.unmodifiableSet(new TreeSet<>(topics));
  }
}
