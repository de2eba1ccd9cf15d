package io.dure.balance;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The {@link MoveCandidates} of each broker, by destination rack, collected on first use. Racks of
 * unequal size have unequal loads that no move can reduce. The index establishes this once per
 * broker and rack, instead of once per pair of brokers.
 */
final class CandidateIndex {
  private final LayoutDraft draft;
  private final IntFunction<int[]> hosted;
  private final Map<Integer, Map<Integer, MoveCandidates>> byBrokerAndRack = new HashMap<>();

  private CandidateIndex(LayoutDraft draft, IntFunction<int[]> hosted) {
    this.draft = draft;
    this.hosted = hosted;
  }

  static CandidateIndex ofAll(LayoutDraft draft) {
    return new CandidateIndex(draft, draft::hosted);
  }

  static CandidateIndex ofTopic(LayoutDraft draft, int topic) {
    return new CandidateIndex(draft, broker -> draft.hosted(broker, topic));
  }

  /** Returns the replicas of {@code from} that may move to the rack of {@code to}. */
  MoveCandidates of(int from, int to) {
    return byBrokerAndRack
        .computeIfAbsent(from, _ -> new HashMap<>())
        .computeIfAbsent(draft.rackOf(to), _ -> collect(from, to));
  }

  private MoveCandidates collect(int from, int to) {
    return new MoveCandidates(
        draft,
        from,
        Arrays.stream(hosted.apply(from))
            .filter(p -> draft.isFree(p) && draft.fitsRack(p, from, to))
            .toArray());
  }

  /** Discards the candidates of a broker, so that they are collected again. */
  void invalidate(int broker) {
    byBrokerAndRack.remove(broker);
  }
}
