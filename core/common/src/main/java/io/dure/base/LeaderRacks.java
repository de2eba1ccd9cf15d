package io.dure.base;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The racks in which partitions should be led, most preferred first ({@code leader.racks}). */
public record LeaderRacks(List<String> names) {
  public static final LeaderRacks NONE = new LeaderRacks(List.of());

  public LeaderRacks {
    names = List.copyOf(names);
  }

  public boolean isEmpty() {
    return names.isEmpty();
  }

  /**
   * Returns the leader rank of a broker in this rack; a lower rank is preferred. Brokers in
   * unlisted racks and brokers without a rack share the last rank.
   */
  public int rank(Optional<String> rack) {
    int position = rack.isPresent() ? names.indexOf(rack.get()) : -1;
    return position < 0 ? names.size() : position;
  }

  /** Returns the preferred leader of a partition: the first of its replicas with the best rank. */
  public <B> B preferredLeader(List<B> replicas, Function<B, Optional<String>> rackOf) {
    B best = replicas.getFirst();
    int bestRank = isEmpty() ? 0 : rank(rackOf.apply(best));
    for (int i = 1; i < replicas.size() && bestRank > 0; i++) {
      int rank = rank(rackOf.apply(replicas.get(i)));
      if (rank < bestRank) {
        best = replicas.get(i);
        bestRank = rank;
      }
    }
    return best;
  }
}
