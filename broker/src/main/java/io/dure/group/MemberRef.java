package io.dure.group;

import java.util.Optional;

/**
 * The ids by which a request names a member.
 *
 * @param memberId assigned by the coordinator; empty text if the client does not know it
 * @param instanceId the name that a static member chose for itself (KIP-345)
 */
public record MemberRef(String memberId, Optional<String> instanceId) {
  public static MemberRef dynamic(String memberId) {
    return new MemberRef(memberId, Optional.empty());
  }
}
