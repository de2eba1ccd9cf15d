/**
 * Replication of one log: a pure core, shared by partitions and the metadata log.
 *
 * <p>{@link io.dure.replication.Replica} consumes events and returns effects, which its host runs.
 * The leader of an epoch is chosen elsewhere: by the controller for a partition, and by {@code
 * io.dure.quorum} for the metadata log. The rules are:
 *
 * <ol>
 *   <li><b>Fence.</b> A replica that has responded to the fence of epoch e durably rejects all
 *       older epochs.
 *   <li><b>Appoint.</b> Among n-q+1 responses, the replica with the largest (joined epoch, log end
 *       offset) becomes the leader, for one incarnation of its process only.
 *   <li><b>Join.</b> A follower truncates exactly the records that its leader never had, and
 *       replicates up to the log end offset that the leader had when it sent Begin. Once the
 *       truncation and the replicated records are durable, the follower stores the epoch as joined.
 *   <li><b>Commit.</b> A record is committed when q joined replicas have stored it durably.
 * </ol>
 */
@NullMarked
package io.dure.replication;

import org.jspecify.annotations.NullMarked;
