package io.dure.group.consumer;

import io.dure.metadata.ClusterImage;
import java.util.function.Predicate;

/** The topics that a member is authorized to describe. Its pattern matches only these topics. */
@FunctionalInterface
public interface TopicPermissions {
  TopicPermissions ALL = _ -> _ -> true;

  /** Returns a predicate that tests a topic name against the ACLs in {@code image}. */
  Predicate<String> in(ClusterImage image);
}
