/**
 * Simulation of compaction on the replicas of one log, with keyed records and idempotent and
 * transactional producers. Replicas compact at any time, lose power while compacting, take turns as
 * leader and restart with empty disks. The logs are production code; replication is simplified.
 */
@NullMarked
package io.dure.sim.compaction;

import org.jspecify.annotations.NullMarked;
