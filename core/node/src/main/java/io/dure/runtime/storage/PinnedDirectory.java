package io.dure.runtime.storage;

import io.dure.base.DiskException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An open directory that stays accessible when its path comes to name another one, as after a
 * mount, an unmount, a rename or the change of a symbolic link. Thread-safe.
 *
 * <p>Linux resolves {@code /proc/self/fd/N/name} relative to the open directory N, like {@code
 * openat}, and every file API accepts such a path. On other systems, each access first verifies the
 * directory's path, which leaves a short window.
 */
public final class PinnedDirectory implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final Pattern DESCRIPTOR_PATH = Pattern.compile(DESCRIPTORS + "/\\d+");

  private final Path path;
  private final FileChannel channel;
  private final Optional<Path> descriptor;
  private final Path realPath;
  private final Object key;

  private PinnedDirectory(
      Path path, FileChannel channel, Optional<Path> descriptor, Path realPath, Object key) {
    this.path = path;
    this.channel = channel;
    this.descriptor = descriptor;
    this.realPath = realPath;
    this.key = key;
  }

  /** Opens an existing directory. */
  public static PinnedDirectory open(Path path) throws IOException {
    return open(path, DESCRIPTORS);
  }

  /** The JDK does not reveal a channel's descriptor, so it is found among those of the process. */
  static synchronized PinnedDirectory open(Path path, Path descriptors) throws IOException {
    Path realPath = path.toRealPath();
    Object key = keyOf(realPath);
    Set<Path> earlier = descriptorsOf(key, descriptors);
    FileChannel channel = FileChannel.open(realPath, StandardOpenOption.READ);
    Optional<Path> own =
        descriptorsOf(key, descriptors).stream().filter(it -> !earlier.contains(it)).findAny();
    return new PinnedDirectory(path, channel, own, realPath, key);
  }

  private static Set<Path> descriptorsOf(Object key, Path descriptors) {
    Set<Path> found = new HashSet<>();
    for (String name : Objects.requireNonNullElse(descriptors.toFile().list(), new String[0])) {
      try {
        if (keyOf(descriptors.resolve(name).resolve(".")).equals(key)) {
          found.add(descriptors.resolve(name));
        }
      } catch (IOException notADirectory) {
        // The descriptor belongs to a file or a socket, or has been closed.
      }
    }
    return found;
  }

  private static Object keyOf(Path file) throws IOException {
    return Objects.requireNonNullElse(
        Files.readAttributes(file, BasicFileAttributes.class).fileKey(), "unknown");
  }

  /** Returns the path by which the directory was opened. It is for messages, not for access. */
  public Path path() {
    return path;
  }

  /**
   * Returns the path for one access to the directory by this process.
   *
   * @throws DiskException if the directory is no longer accessible
   */
  public Path access() {
    if (!channel.isOpen()) {
      throw new DiskException("the data directory " + path + " is closed");
    }
    if (descriptor.isPresent()) {
      return descriptor.get();
    }
    Optional<String> displacement = displacementOf(realPath);
    if (displacement.isPresent()) {
      throw new DiskException(displacement.get());
    }
    return realPath;
  }

  /** Describes what has happened to {@link #path}, or returns empty if it names this directory. */
  public Optional<String> displacement() {
    return displacementOf(path).filter(_ -> channel.isOpen());
  }

  private Optional<String> displacementOf(Path name) {
    try {
      // Some file systems renumber an inode, as overlayfs may do at its first change.
      Object own = descriptor.isPresent() ? keyOf(descriptor.get()) : key;
      return keyOf(name).equals(own)
          ? Optional.empty()
          : Optional.of(
              ("the path %s now names another directory than the data directory that this process"
                      + " has locked: a volume was mounted or unmounted, a directory was moved, or a"
                      + " symbolic link was changed")
                  .formatted(path));
    } catch (NoSuchFileException gone) {
      return Optional.of(
          ("the data directory %s no longer exists at that path: it was moved or deleted, or its"
                  + " volume was unmounted or covered by another one")
              .formatted(path));
    } catch (IOException unknown) {
      return Optional.empty(); // a failing disk is no evidence, and its own operations report it
    }
  }

  /** Replaces each result of {@link #access} in a message with the location of its directory. */
  public static String withLocations(String message) {
    return DESCRIPTOR_PATH
        .matcher(message)
        .replaceAll(match -> Matcher.quoteReplacement(locationOf(match.group())));
  }

  private static String locationOf(String descriptor) {
    try {
      return Files.readSymbolicLink(Path.of(descriptor)).toString();
    } catch (IOException closed) {
      return descriptor;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
