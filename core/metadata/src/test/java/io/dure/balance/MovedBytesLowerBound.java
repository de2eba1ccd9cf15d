package io.dure.balance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A lower bound on the bytes that any plan must copy. A plan must move every replica of a broker
 * that is leaving. It must also move as many replicas as each underloaded broker lacks, for which
 * the smallest replicas are assumed. The second bound is computed both for the whole cluster and
 * per topic, and the largest result is used.
 */
final class MovedBytesLowerBound {
  private MovedBytesLowerBound() {}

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
      byTopic += bytesToFill(new Layout(layout.brokers(), topic));
    }
    return Math.max(leaving, Math.max(byTopic, bytesToFill(layout)));
  }

  private static long bytesToFill(Layout layout) {
    long[] copies = Clusters.replicas(layout);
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
