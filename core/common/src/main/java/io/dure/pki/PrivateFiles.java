package io.dure.pki;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/**
 * Writes files that are readable only by the user of this process from the moment they are created.
 */
public final class PrivateFiles {
  private static final FileAttribute<Set<PosixFilePermission>> FILE = only("rw-------");
  private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY = only("rwx------");

  private PrivateFiles() {}

  private static FileAttribute<Set<PosixFilePermission>> only(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }

  /**
   * Durably creates a directory with mode 700 unless it exists. Parent directories get the default
   * mode.
   */
  public static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory.toAbsolutePath().resolveSibling(""));
      Files.createDirectories(directory, DIRECTORY);
      flushParent(directory);
    }
  }

  /** Creates a file with mode 600, or withdraws the access of other users to an existing one. */
  public static void createFile(Path file) throws IOException {
    FileChannel.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), FILE)
        .close();
    restrictMode(file);
  }

  /**
   * Withdraws the access of other users to the contents of a directory. If another user owns the
   * directory, as with the root of a volume, its entries are restricted instead; the launcher's
   * umask does the same for later ones.
   */
  public static void restrict(Path directory) throws IOException {
    if (!restrictMode(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
        for (Path entry : entries) {
          if (!Files.isSymbolicLink(entry)) {
            restrictMode(entry);
          }
        }
      }
    }
  }

  /** Returns false if the mode cannot be changed. */
  private static boolean restrictMode(Path path) throws IOException {
    try {
      Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(path));
      if (mode.retainAll(DIRECTORY.value())) {
        Files.setPosixFilePermissions(path, mode);
      }
      return true;
    } catch (FileSystemException _) {
      return false;
    }
  }

  /**
   * Replaces a file atomically. The change is durable on return. The parent directory must exist.
   */
  static void write(Path file, String text) throws IOException {
    Path temp = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temp); // left by an interrupted write
    try (FileChannel out =
        FileChannel.open(
            temp, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), FILE)) {
      ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    Files.move(temp, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    flushParent(file);
  }

  /** Makes the creation, renaming or deletion of a file or directory durable. */
  static void flushParent(Path file) throws IOException {
    try (FileChannel names = FileChannel.open(file.toAbsolutePath().getParent())) {
      names.force(true);
    }
  }
}
