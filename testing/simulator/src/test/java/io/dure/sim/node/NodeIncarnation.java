package io.dure.sim.node;

import io.dure.base.NodeId;

/** One incarnation of a node's process, numbered from 1. */
record NodeIncarnation(NodeId node, int number) {
  @Override
  public String toString() {
    return "node " + node.value() + " in incarnation " + number;
  }
}
