package io.dure.metadata.backup;

import io.dure.base.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Finds the objects that a purge leaves behind, because a cluster changes only its own backup. */
public final class EarlierLocations {
  private static final int MAX_DIRECTORIES = 20;

  private EarlierLocations() {}

  /**
   * Returns the URLs of the first directories in other backups that may have a topic's records.
   *
   * @param ranges the remote ranges of the topic's partitions
   */
  public static List<String> of(
      TopicId topic, Collection<RemoteRange> ranges, BackupImage backup, String ownUrl) {
    Set<String> directories = new TreeSet<>();
    BiConsumer<String, TopicId> add =
        (url, id) -> {
          if (!url.isEmpty() && !url.equals(ownUrl)) {
            directories.add(url + "/log/" + id.value() + "/");
          }
        };
    backup.history().urls().forEach(url -> add.accept(url, topic));
    for (RemoteRange range : ranges) {
      for (RemoteRange.Span span : range.spans()) {
        add.accept(span.url(), topic);
        span.origins().forEach(it -> add.accept(it.url(), it.topic()));
      }
    }
    return directories.stream().limit(MAX_DIRECTORIES).toList();
  }
}
