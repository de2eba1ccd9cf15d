package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.metadata.RegistryTopic;
import io.dure.model.RestoreOptions;
import io.dure.text.PrintableText;
import io.dure.text.ProgramName;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides which topics of a point a restore takes. It omits a topic only on request. */
public final class RestoreSelection {
  private RestoreSelection() {}

  /**
   * Returns why a cluster with these topics cannot begin the restore.
   *
   * @param existing the names of the cluster's topics, without the internal ones
   */
  public static Optional<String> conflict(RestoreOptions options, Set<String> existing) {
    if (options.newName().isPresent() && options.topics().size() != 1) {
      return Optional.of("--as requires exactly one --topic.");
    }
    // The schemas are the only topic that a selection includes without naming it.
    if (!options.topics().isEmpty()
        && options.excluded().stream()
            .anyMatch(it -> !it.equals(RegistryTopic.NAME) || options.selects(it))) {
      return Optional.of("--topic and --exclude cannot be combined.");
    }
    if (options.topics().isEmpty() && !Set.copyOf(options.excluded()).containsAll(existing)) {
      return Optional.of(
          "The cluster already has topics, such as '"
              + existing.stream()
                  .filter(it -> !options.excluded().contains(it))
                  .sorted()
                  .findFirst()
                  .orElseThrow()
              + "'; backup status shows whether a restore has finished. Restore into a new cluster, select topics with --topic, or name each existing topic with --exclude.");
    }
    return selectedNames(options).stream()
        .filter(existing::contains)
        .findFirst()
        .map(it ->
            "Topic '%s' exists. Restore it under another name with --as, or delete it first."
                .formatted(it));
  }

  /** Returns the names that the explicitly selected topics will have. */
  public static List<String> selectedNames(RestoreOptions options) {
    return options.newName().map(List::of).orElse(options.topics());
  }

  /** Returns why the first of these names selects nothing, which may be a misspelling. */
  public static Optional<String> unknown(List<String> names, Set<String> known, String point) {
    return names.stream()
        .filter(it -> !known.contains(it))
        .findFirst()
        .map(it ->
            "The restore point %s has no topic '%.250s', or it was excluded or purged. See: %s backup list --point NAME"
                .formatted(point, PrintableText.escape(it), ProgramName.DURE));
  }

  /**
   * Returns the names of the topics that are restored.
   *
   * @param available the topics of the point. No selected topic may be {@link #unknown}
   */
  public static Set<String> of(RestoreOptions options, Set<String> available) {
    Set<String> restored = new HashSet<>(options.topics().isEmpty() ? available : options.topics());
    options.excluded().forEach(restored::remove);
    Check.that(available.containsAll(restored), "a restore selects a topic that its point lacks");
    return restored;
  }
}
