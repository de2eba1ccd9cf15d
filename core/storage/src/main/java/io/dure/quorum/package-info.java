/**
 * Elects the leader of the metadata log among its voters, on top of the replication core that
 * partitions also use.
 *
 * <p>{@link io.dure.quorum.Quorum} is a pure core. A vote is a fence, the winner appoints itself,
 * and {@link io.dure.replication.Replica} does everything after that. A pre-vote prevents returning
 * nodes from disrupting a healthy leader. A leader that receives no responses from a majority steps
 * down (Ongaro's thesis, 6.2 and 9.6).
 */
@NullMarked
package io.dure.quorum;

import org.jspecify.annotations.NullMarked;
