package io.dure.group.consumer;

import io.dure.base.Identity;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.text.LinearPattern;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Incrementally matches one of a group's patterns against the cluster's topics. After the first
 * pass, only new topics are matched unless the ACLs have changed. Not durable; confined to the
 * group's shard.
 */
final class PatternScan {
  /** The cost of looking up or authorizing one name. */
  private static final long NAME_WORK = 50;

  /**
   * A pass over the topics of one image.
   *
   * @param complete whether the pass covers all topics rather than only new topics
   */
  private record Pass(
      ClusterImage image, boolean complete, Iterator<TopicImage> remaining, List<String> found) {}

  private final String regex;
  private final TopicPermissions permissions;
  private Optional<ClusterImage> matched = Optional.empty();
  private Optional<Pass> current = Optional.empty();

  PatternScan(String regex, TopicPermissions permissions) {
    this.regex = regex;
    this.permissions = permissions;
  }

  /** Returns whether the last result was computed from the given image. */
  boolean isUpToDate(ClusterImage image) {
    return matched.filter(last -> Identity.same(last, image)).isPresent();
  }

  /**
   * Continues the current pass or starts a new one. If the pass is finished, returns the matching
   * topics of the image with which it started.
   *
   * @param before the result of the previous pass
   */
  Optional<Set<String>> advance(Set<String> before, Topics topics, TopicRefresh refresh) {
    if (current.isEmpty() && !refresh.hasCredit()) {
      return Optional.empty();
    }
    Pass pass = current.orElseGet(() -> begin(topics));
    current = Optional.of(pass);
    if (pass.remaining().hasNext() && refresh.hasCredit()) {
      LinearPattern pattern = refresh.compile(regex);
      Predicate<String> visible = permissions.in(pass.image());
      // Do at least as much matching as the compilation cost, to amortize recompiling the pattern.
      long owed = pattern.sizeBytes();
      do {
        String name = pass.remaining().next().name();
        long work = NAME_WORK + pattern.steps() * name.length();
        refresh.spend(work);
        owed -= work;
        if (pattern.matches(name) && visible.test(name)) {
          pass.found().add(name);
        }
      } while (pass.remaining().hasNext() && (refresh.hasCredit() || owed > 0));
    }
    if (pass.remaining().hasNext()) {
      return Optional.empty();
    }
    var result = new TreeSet<>(pass.found());
    if (!pass.complete()) {
      before.stream().filter(name -> pass.image().topic(name).isPresent()).forEach(result::add);
    }
    refresh.spend(NAME_WORK * result.size());
    matched = Optional.of(pass.image());
    current = Optional.empty();
    return Optional.of(result);
  }

  private Pass begin(Topics topics) {
    ClusterImage image = topics.image();
    Optional<ClusterImage> base = matched.filter(last -> Identity.same(last.acls(), image.acls()));
    Iterator<TopicImage> candidates =
        base.isPresent() ? topics.createdSince(base.get()).iterator() : topics.all().iterator();
    return new Pass(image, base.isEmpty(), candidates, new ArrayList<>());
  }
}
