/**
 * The membership of groups whose coordinator assigns the work: consumer groups (KIP-848), streams
 * groups and share groups.
 *
 * <p>{@link io.dure.group.member.Roster} has the members, epochs and assignments of a consumer or
 * streams group, and {@link io.dure.group.member.Membership} the rules that change them. The
 * members of a share group never wait for each other, so it needs only {@link
 * io.dure.group.member.Sessions} and {@link io.dure.group.member.MemberRejection}.
 */
@NullMarked
package io.dure.group.member;

import org.jspecify.annotations.NullMarked;
