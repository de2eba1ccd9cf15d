/**
 * Runs applications on clusters with a random subset of all features, and moves them between
 * brokers and clusters. Start with {@link io.dure.sim.combined.CombinedWorld}.
 *
 * <p>At the level {@code combined}, each seed selects a subset of the features, and applies some of
 * the moves in random order. The source of a mirror is another simulated cluster. Each seed also
 * draws the settings that applications must not notice, and changes them while it runs. The last
 * sentence for each feature states when it counts for a seed:
 *
 * <ul>
 *   <li>Transactions: A writer commits, aborts and crashes, and a processor handles each record
 *       exactly once. A client receives a committed record.
 *   <li>Compaction: The processor's input or output is compacted. A fetch omits a superseded
 *       record.
 *   <li>Tiering: All other topics are tiered, also on a standby. In some runs without a standby,
 *       brokers can cache only a few chunks. A client receives a record that no disk has.
 *   <li>Queues: Workers accept, release and reject records with delivery times, retry delays and
 *       key order. The dead-letter topic may reject letters, and an operator redrives them. An
 *       acknowledgement is confirmed.
 *   <li>Streams groups: The processor runs the tasks of a streams group. Its member commits an
 *       offset.
 *   <li>Quotas: All clients and mirrors have byte rates. A response has a throttle time.
 *   <li>Backups: Points are stored and expire. A point has records.
 *   <li>Mirrors: A standby follows, often during other moves. The standby has copied records.
 *   <li>Permissions: Each application has a user with only its documented ACLs, which restores and
 *       mirrors must carry over. Another user sends requests without permission. Such a request is
 *       denied.
 * </ul>
 *
 * <p>These are the moves:
 *
 * <ul>
 *   <li>Crash: A leader is killed, loses power or freezes. A broker can also crash during most
 *       other moves.
 *   <li>Faults: The cluster and its standby have the faults of {@code nodes}. In such a run, they
 *       also occur during most other moves. Up to half of these clusters have the invariants of
 *       replication, which damaged and stalled disks require.
 *   <li>Finalization: The clusters, which have begun at an earlier {@code dure.version}, get the
 *       highest.
 *   <li>Reassignment: A partition leaves its leader, and its replication factor changes.
 *   <li>Undeletion: A topic is deleted, and the deletion is undone.
 *   <li>Outage: The store fails, and a queue's leader restarts. New records must be delivered
 *       nevertheless.
 *   <li>Restore: The cluster is destroyed under load, and a random point is restored into a new
 *       one, which may have a topic of its own.
 *   <li>Promotion: The applications stop, and continue on the standby.
 *   <li>Failover: The cluster is destroyed under load, and the applications continue on the
 *       standby.
 * </ul>
 *
 * <p>One model checks the responses in all clusters. When the applications move, it keeps the
 * records up to the end of the copy, and withdraws the confirmations that followed the start of the
 * restore point, or the last complete copy before a failover. A promotion withdraws none. The same
 * rules then continue to apply:
 *
 * <ul>
 *   <li>Records: A {@code read_committed} client receives exactly the committed records, except for
 *       superseded ones in a compacted topic. No confirmed write is lost, and a transaction is
 *       whole or absent.
 *   <li>Groups: An offset is at least the last confirmed one, and at most the last requested one. A
 *       group that was deleted before a promotion has none. Each input has its output, with
 *       transactions exactly once.
 *   <li>Queues: A completed record is not delivered again, and none is forgotten. Delivery times,
 *       retry times and key order hold. A dead letter has its record, which can be redriven in any
 *       later cluster.
 *   <li>Share sessions: A session continues, and keeps its partitions, as long as its requests
 *       succeed.
 *   <li>Permissions: No application is denied, and no request without permission succeeds.
 *   <li>Existing topics: A restore changes neither their records, their settings nor their ACLs.
 *   <li>Standbys: A tiered copy is offloaded, and every switch completes without an accepted
 *       difference.
 * </ul>
 *
 * <p>A failover may divide the transactions after its last complete copy, and lose or repeat their
 * outputs.
 *
 * <p>The report has the number of seeds for each pair of features and moves, and for each feature
 * under each kind of fault. {@code ./dev soak} fails if one of them is still 0 after 400 seeds. A
 * compacted topic must reject tiering and delivery times, so compaction occurs with these only in
 * different topics.
 *
 * <p>The level omits damaged objects, long network partitions, clock skew, the code of earlier
 * releases, retention and tombstones. It has no consumer groups with members, and a streams group
 * has one thread. Clusters have up to five brokers, and the logs have a few hundred records, so
 * large delivery states and the cost of reads are not checked.
 */
@NullMarked
package io.dure.sim.combined;

import org.jspecify.annotations.NullMarked;
