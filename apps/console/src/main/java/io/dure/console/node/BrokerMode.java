package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import java.util.Locale;

/** Whether an operator has taken a broker out of service. */
public enum BrokerMode {
  OPEN,
  DRAINED,
  DECOMMISSIONED;

  public static BrokerMode of(ClusterImage image, NodeId node) {
    return image.isLeaving(node) ? DECOMMISSIONED : image.isDrained(node) ? DRAINED : OPEN;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
