package io.dure.group;

import java.util.Optional;

/**
 * The IDs by which a request identifies a member.
 *
 * @param memberId the ID assigned by the coordinator; an empty string if the client does not have
 *     one
 * @param instanceId the instance ID of a static member (KIP-345)
 */
public record MemberRef(String memberId, Optional<String> instanceId) {
  public static MemberRef dynamic(String memberId) {
    return new MemberRef(memberId, Optional.empty());
  }
}
