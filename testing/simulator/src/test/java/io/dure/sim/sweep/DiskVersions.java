package io.dure.sim.sweep;

import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** The successive contents of the victim's data directory during a history, flushed or not. */
final class DiskVersions {
  /**
   * One version of the directory.
   *
   * @param timeMs the time at which the directory first had this content
   * @param process the number of the victim's newest process at that time, starting at 1
   */
  record Version(long timeMs, int process, DiskCopy content) {}

  private final List<Version> versions = new ArrayList<>();

  /** Adds a version if the content has changed. Unchanged files share their arrays. */
  void capture(long nowMs, int process, SimDisk disk) {
    DiskCopy now = disk.copyWithUnflushed();
    if (!versions.isEmpty()) {
      DiskCopy last = versions.getLast().content();
      now.files()
          .replaceAll((name, bytes) ->
              Arrays.equals(bytes, last.files().get(name))
                  ? last.files().getOrDefault(name, bytes)
                  : bytes);
      if (now.equals(last)) {
        return;
      }
    }
    versions.add(new Version(nowMs, process, now));
  }

  /** Returns all versions, oldest first. */
  List<Version> all() {
    return Collections.unmodifiableList(versions);
  }

  /** Returns the newest version that was captured at or before {@code timeMs}. */
  DiskCopy at(long timeMs) {
    return versions.reversed().stream()
        .filter(version -> version.timeMs() <= timeMs)
        .findFirst()
        .orElseThrow()
        .content();
  }
}
