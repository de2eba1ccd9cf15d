/**
 * The level {@code history}: weeks in the life of a cluster with random settings and uneven data.
 * Its rules follow the manuals of Kafka and Dure, and share only the declarations of the settings
 * with the product. All times are wall clock times.
 *
 * <p>A run has two topics and one broker, or in one run of six, three brokers. Some runs have a
 * backup and tiered topics, or begin at an earlier {@code dure.version}. In each of three phases,
 * clients write and read, often under faults, while requests and restarts change settings. Then the
 * time jumps by an hour to six weeks, as if all machines had been suspended.
 *
 * <ul>
 *   <li>Timestamps: Current, old, future, unordered, missing or extreme, alone or mixed.
 *   <li>Records: Values of 0 to 4,000 bytes, and tombstones; few, many, empty or null keys; all
 *       codecs.
 *   <li>Producers: Plain, idempotent or transactional, and long-lived or short-lived. They repeat
 *       batches across restarts and pauses, and abandon transactions.
 * </ul>
 *
 * <p>The model predicts the error code of each batch, commit, topic deletion and change of
 * settings, the stored timestamps and codecs, and the results of fetches and lookups by time. Any
 * other error that is fatal for a client fails the run. A change of settings may take effect at any
 * time until the end of its phase.
 *
 * <ul>
 *   <li>{@code RetentionRules}: each record within the total and local limits is kept. After a
 *       pause, each leading segment or remote chunk beyond a limit is removed.
 *   <li>{@code CompactionRules}, {@code SegmentRules}: the last committed value of each key, and
 *       records within the minimum lag, are kept. Superseded, aborted and keyless records are
 *       removed once the dirty ratio or the maximum lag is exceeded. Tombstones and markers are
 *       kept for {@code delete.retention.ms}, and as long as the records that they end. The first
 *       pass after their delete horizon removes them.
 *   <li>{@code ProducerRules}: producers are kept for their expiration time by the broker's clock,
 *       so that no retry is duplicated. They are then removed on every replica, also after a
 *       restart.
 *   <li>Transactions and their IDs, group offsets and sessions, deleted topics and restore points
 *       are kept until their timeout or retention ends, and are then removed.
 * </ul>
 *
 * <p>Log start offsets are checked after every turn, responses as they arrive, and the contents of
 * all replicas before and after each pause. The model reads the boundaries of segments and the
 * progress of compaction from the replicas, and those of chunks from the store.
 *
 * <p>As in Kafka, a record without a timestamp may expire with an older neighbor, uncommitted
 * batches count toward {@code retention.bytes}, an expired tombstone starts no compaction, the
 * retry of an expired producer may be duplicated, and a new coordinator renews sessions.
 *
 * <p>The level omits these cases:
 *
 * <ul>
 *   <li>A run has no damaged or stalled disks, faults of the store, clock skew, ACLs,
 *       DeleteRecords, queues, mirrors or restores.
 *   <li>A topic has one partition and a few hundred records. A producer has one request in flight,
 *       and uses transactions of version 2.
 *   <li>All brokers have the same settings. Only groups without members commit offsets. The
 *       settings of share and streams groups are stored, but no such group runs.
 *   <li>Nothing has to be removed while its check interval exceeds 3 s, or within {@code
 *       share.retention.bytes}. A deleted topic may be erased early after faults, which include
 *       full disks.
 *   <li>The size of a recompressed or compacted batch is only bounded.
 *   <li>Rolls at an append, the removal of tombstones and the expiry of producers across restarts
 *       are required only with one broker. Early rolls, such as those for jitter or a full index,
 *       are not predicted.
 * </ul>
 */
package io.dure.sim.history;
