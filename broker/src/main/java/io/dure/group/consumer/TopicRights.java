package io.dure.group.consumer;

import io.dure.metadata.ClusterImage;
import java.util.function.Predicate;

/** Which topics a member may see: its pattern matches no others. */
@FunctionalInterface
public interface TopicRights {
  TopicRights ALL = _ -> _ -> true;

  /** Tests the name of a topic by the access lists in {@code image}. */
  Predicate<String> in(ClusterImage image);
}
