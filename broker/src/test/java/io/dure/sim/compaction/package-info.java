/**
 * Simulation of compaction on the replicas of one log, with keyed records and idempotent and
 * transactional producers. Replicas compact at any time, lose power meanwhile, lead in turn and
 * start with empty disks. The logs are the real ones; replication is simplified.
 */
@NullMarked
package io.dure.sim.compaction;

import org.jspecify.annotations.NullMarked;
