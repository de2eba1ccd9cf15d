package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Identifies a file or directory across reboots, which can change device numbers.
 *
 * @param birthNs the creation time since 1970. Empty if it equals the modification time, which the
 *     JDK reports instead if the file system stores no creation times.
 */
public record FileIdentity(long inode, OptionalLong birthNs) {
  /** Reads the identity, following symbolic links. */
  public static FileIdentity of(Path file) throws IOException {
    Map<String, Object> values = attributes(file);
    FileTime birth = birthIn(values);
    return new FileIdentity(
        inodeIn(values),
        birth.equals(values.get("lastModifiedTime"))
            ? OptionalLong.empty()
            : OptionalLong.of(birth.to(TimeUnit.NANOSECONDS)));
  }

  /** Returns whether the path names the file that had this identity. */
  public boolean isAt(Path file) {
    try {
      Map<String, Object> values = attributes(file);
      return inode == inodeIn(values)
          && birthNs.stream().allMatch(ns -> ns == birthIn(values).to(TimeUnit.NANOSECONDS));
    } catch (IOException inaccessible) {
      return false;
    }
  }

  private static Map<String, Object> attributes(Path file) throws IOException {
    return Files.readAttributes(file, "unix:ino,creationTime,lastModifiedTime");
  }

  private static long inodeIn(Map<String, Object> values) {
    return (Long) Objects.requireNonNull(values.get("ino"));
  }

  private static FileTime birthIn(Map<String, Object> values) {
    return (FileTime) Objects.requireNonNull(values.get("creationTime"));
  }
}
