/**
 * Replication of one log: a pure core, the same for partitions and for the metadata log.
 *
 * <p>{@link io.dure.replication.Replica} takes events and returns effects, which its host runs. The
 * leader of an epoch is chosen elsewhere: by the controller for a partition, by {@code
 * io.dure.quorum} for the metadata log. The rules:
 *
 * <ol>
 *   <li><b>Fence.</b> A replica that has answered the fence of epoch e refuses all older epochs,
 *       durably.
 *   <li><b>Appoint.</b> Of n-q+1 answers the replica with the largest (joined epoch, end) leads, in
 *       one run of its process only.
 *   <li><b>Join.</b> A follower cuts exactly what its leader never had and copies up to the end
 *       that the leader's log had when it sent Begin. Once the cut and the copy are durable, the
 *       follower stores the epoch as joined.
 *   <li><b>Commit.</b> A record is committed when q joined replicas hold it durably.
 * </ol>
 */
@NullMarked
package io.dure.replication;

import org.jspecify.annotations.NullMarked;
