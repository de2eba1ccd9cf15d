package io.dure.balance;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntToLongFunction;

/** Open brokers whose loads are compared with each other, as indexes into a {@link LayoutDraft}. */
final class BrokerGroup {
  private final List<Integer> brokers;
  private final BitSet members = new BitSet();

  BrokerGroup(List<Integer> brokers) {
    this.brokers = List.copyOf(brokers);
    brokers.forEach(members::set);
  }

  List<Integer> brokers() {
    return brokers;
  }

  int size() {
    return brokers.size();
  }

  boolean contains(int broker) {
    return members.get(broker);
  }

  double mean(IntToLongFunction load) {
    return brokers.stream().mapToLong(load::applyAsLong).average().orElse(0);
  }
}
