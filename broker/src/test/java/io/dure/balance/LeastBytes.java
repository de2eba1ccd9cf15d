package io.dure.balance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A lower limit of the bytes that any plan has to copy: every replica on a broker that leaves; and,
 * for a broker with less than its share of replicas, as many as it lacks, taking the smallest ones.
 * The latter is computed for all replicas together and for each topic, and the larger result
 * counts.
 */
final class LeastBytes {
  private LeastBytes() {}

  static long of(Layout layout) {
    long leaving = 0;
    for (Layout.Partition p : layout.partitions()) {
      for (var node : p.replicas()) {
        Layout.Broker broker = layout.brokers().get(Clusters.indexOf(layout, node));
        leaving += broker.brokerDuty().isLeaving() ? p.bytes() : 0;
      }
    }
    long byTopic = 0;
    Map<String, List<Layout.Partition>> topics = new HashMap<>();
    layout
        .partitions()
        .forEach(p -> topics.computeIfAbsent(p.topic(), _ -> new ArrayList<>()).add(p));
    for (List<Layout.Partition> topic : topics.values()) {
      byTopic += filling(new Layout(layout.brokers(), topic));
    }
    return Math.max(leaving, Math.max(byTopic, filling(layout)));
  }

  private static long filling(Layout layout) {
    long[] copies = Clusters.copies(layout);
    long all = 0;
    int open = 0;
    for (int b = 0; b < copies.length; b++) {
      all += copies[b];
      open += layout.brokers().get(b).brokerDuty() == BrokerDuty.OPEN ? 1 : 0;
    }
    long lacking = 0;
    for (int b = 0; b < copies.length; b++) {
      if (layout.brokers().get(b).brokerDuty() == BrokerDuty.OPEN) {
        lacking += Math.max(0, all / open - copies[b]);
      }
    }
    List<Long> sizes = new ArrayList<>();
    layout
        .partitions()
        .forEach(p -> sizes.addAll(Collections.nCopies(p.replicas().size(), p.bytes())));
    return sizes.stream().sorted().limit(lacking).mapToLong(Long::longValue).sum();
  }
}
