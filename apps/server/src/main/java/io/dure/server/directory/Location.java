package io.dure.server.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;

/**
 * Where a path leads, whether or not a file exists there.
 *
 * @param realPath the path without symbolic links
 * @param mountPoint the mount point of the volume that contains it; {@code /} if that is unknown
 */
record Location(String realPath, String mountPoint) {
  /**
   * @param path an absolute path
   * @param mountTable see {@link Mount#TABLE}
   */
  static Location of(Path path, Path mountTable) {
    String real = resolved(path).toString();
    return new Location(
        real,
        Mount.listedIn(mountTable).stream()
            .map(Mount::point)
            .filter(point -> contains(point, real))
            .max(Comparator.comparingInt(String::length))
            .orElse("/"));
  }

  private static Path resolved(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      Path parent = path.getParent();
      return parent == null ? path : resolved(parent).resolve(parent.relativize(path));
    }
  }

  /** Compares text, because the locale may be unable to represent a mount point as a path. */
  private static boolean contains(String directory, String path) {
    return directory.equals("/") || (path + "/").startsWith(directory + "/");
  }

  /** Returns whether this is on a volume that has the mount point of {@code other}. */
  boolean isBeneathVolumeOf(Location other) {
    return !mountPoint.equals(other.mountPoint) && contains(mountPoint, other.mountPoint);
  }
}
