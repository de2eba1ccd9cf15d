package io.dure.backup.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Stores each object as a file, whose path below the directory is its key. */
final class DirectoryBucket implements Bucket {
  /** Holds the files that are being written. Names with a leading dot are not listed. */
  private static final String INCOMPLETE = ".incomplete";

  private final Path root;

  DirectoryBucket(String directory) {
    this.root = Path.of(directory);
  }

  @Override
  public String urlOf(String key) {
    return "file://" + root.resolve(key);
  }

  @Override
  public void put(String key, Content content) {
    Path target = root.resolve(key);
    try {
      Path temporary =
          createDirectory(root.resolve(INCOMPLETE)).resolve(UUID.randomUUID().toString());
      try {
        try (var file =
            FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
          content.writeTo(file);
          file.force(false);
        }
        Path directory = createDirectory(Objects.requireNonNull(target.getParent()));
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        flush(directory);
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException | UncheckedIOException e) {
      throw failed("write", key, e);
    }
  }

  private static Path createDirectory(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectory(parent);
      Files.createDirectories(directory);
      flush(parent);
    }
    return directory;
  }

  private static void flush(Path directory) throws IOException {
    try (var channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  @Override
  public ByteBuffer get(String key, long position, int length) {
    try (var file = FileChannel.open(root.resolve(key))) {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      while (bytes.hasRemaining()) {
        if (file.read(bytes, position + bytes.position()) < 0) {
          throw BackupException.damaged(urlOf(key), "it has only " + file.size() + " bytes");
        }
      }
      return bytes.flip();
    } catch (NoSuchFileException e) {
      throw BackupException.missing(urlOf(key));
    } catch (IOException e) {
      throw failed("read", key, e);
    }
  }

  @Override
  public List<Entry> list(String prefix, String after, int limit) {
    List<Entry> found = new ArrayList<>();
    try {
      list(prefix, after, limit, found);
    } catch (IOException | UncheckedIOException e) {
      throw failed("list", prefix, e);
    }
    return found;
  }

  private void list(String prefix, String after, int limit, List<Entry> found) throws IOException {
    for (String key : children(prefix)) {
      if (found.size() == limit) {
        return;
      }
      if (key.compareTo(after) > 0 || after.startsWith(key + "/")) {
        try {
          var attributes = Files.readAttributes(root.resolve(key), BasicFileAttributes.class);
          if (attributes.isDirectory()) {
            list(key + "/", after, limit, found);
          } else if (key.compareTo(after) > 0) {
            found.add(new Entry(key, attributes.size()));
          }
        } catch (NoSuchFileException _) {
          // It has just been deleted.
        }
      }
    }
  }

  /** Sorts the names as if all were directories, so that {@code 1/} precedes {@code 10/}. */
  private List<String> children(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve(prefix))) {
      return files
          .map(it -> String.valueOf(it.getFileName()))
          .filter(name -> !name.startsWith("."))
          .sorted(Comparator.comparing(name -> name + "/"))
          .map(name -> prefix + name)
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  @Override
  public void delete(String key) {
    try {
      for (Path path = root.resolve(key);
          path != null && !path.equals(root);
          path = path.getParent()) {
        Files.deleteIfExists(path);
      }
    } catch (DirectoryNotEmptyException _) {
      // The directory has other objects.
    } catch (IOException e) {
      throw failed("delete", key, e);
    }
  }

  private BackupException failed(String verb, String key, Exception e) {
    String start = "Cannot " + verb + " " + urlOf(key) + ": ";
    return e instanceof AccessDeniedException
        ? BackupException.permanent(
            start + "permission denied. Give the broker's user access to the directory.")
        : BackupException.retriable(start + e.getMessage() + ".");
  }
}
