/**
 * Elects the leader of the metadata log among its voters, around the replication core that
 * partitions use, too.
 *
 * <p>{@link io.dure.quorum.Quorum} is a pure core. A vote is a fence, the winner appoints itself,
 * and {@link io.dure.replication.Replica} does everything after that. A pre-vote keeps returning
 * nodes from disturbing a healthy leader. A leader that gets no answers from a majority steps down
 * (Ongaro's thesis, 6.2 and 9.6).
 */
@NullMarked
package io.dure.quorum;

import org.jspecify.annotations.NullMarked;
