/** The classic group protocol: members, and the rules of JoinGroup, SyncGroup and LeaveGroup. */
@NullMarked
package io.dure.group.classic;

import org.jspecify.annotations.NullMarked;
