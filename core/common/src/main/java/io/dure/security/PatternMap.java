package io.dure.security;

import io.dure.base.SortedTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A map keyed by resource patterns that finds all patterns covering a resource without scanning the
 * others. Immutable.
 */
final class PatternMap<V> {
  private record Entry<V>(ResourcePattern pattern, V value) {}

  private final SortedTree<ResourcePattern, Entry<V>> entries;

  private PatternMap(SortedTree<ResourcePattern, Entry<V>> entries) {
    this.entries = entries;
  }

  static <V> PatternMap<V> empty() {
    return new PatternMap<>(SortedTree.empty(Comparator.<ResourcePattern>naturalOrder()));
  }

  boolean isEmpty() {
    return entries.size() == 0;
  }

  Optional<V> get(ResourcePattern pattern) {
    return entries.get(pattern).map(Entry::value);
  }

  PatternMap<V> with(ResourcePattern pattern, V value) {
    return new PatternMap<>(entries.with(pattern, new Entry<>(pattern, value)));
  }

  PatternMap<V> without(ResourcePattern pattern) {
    return new PatternMap<>(entries.without(pattern));
  }

  /** Visits all values in ascending order of pattern. */
  void forEach(Consumer<V> visitor) {
    entries.values().forEach(each -> visitor.accept(each.value()));
  }

  /**
   * Returns the values of all patterns that cover the resource: its literal name, every prefix of
   * it, and the wildcard.
   */
  List<V> covering(ResourceType type, String resource) {
    if (isEmpty()) {
      return List.of();
    }
    List<V> found = new ArrayList<>();
    get(ResourcePattern.literal(type, resource)).ifPresent(found::add);
    if (!resource.equals(ResourcePattern.ANY_NAME)) {
      get(ResourcePattern.literal(type, ResourcePattern.ANY_NAME)).ifPresent(found::add);
    }
    addPrefixes(type, resource, found);
    return found;
  }

  /**
   * Searches downward from the resource's name. The greatest prefixed pattern at or below a name is
   * either a prefix of that name, or bounds the length of the next prefix.
   */
  private void addPrefixes(ResourceType type, String resource, List<V> found) {
    int length = resource.length();
    while (length >= 0) {
      Optional<Entry<V>> entry =
          entries.floor(ResourcePattern.prefixed(type, resource.substring(0, length)));
      if (entry.isEmpty() || !isPrefixed(entry.get().pattern(), type)) {
        return;
      }
      String name = entry.get().pattern().name();
      int common = commonLength(name, resource);
      if (common == name.length()) {
        found.add(entry.get().value());
        length = common - 1;
      } else {
        length = common;
      }
    }
  }

  private static boolean isPrefixed(ResourcePattern pattern, ResourceType type) {
    return pattern.type() == type && pattern.patternType() == PatternType.PREFIXED;
  }

  private static int commonLength(String one, String other) {
    int most = Math.min(one.length(), other.length());
    int common = 0;
    while (common < most && one.charAt(common) == other.charAt(common)) {
      common++;
    }
    return common;
  }
}
