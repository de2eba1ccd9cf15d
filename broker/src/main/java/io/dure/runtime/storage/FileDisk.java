package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.FileSink;
import io.dure.base.StoredFile;
import io.dure.runtime.loop.SystemErrorNumbers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A data folder on a real file system. File names cannot lead out of it, and a lock file keeps
 * other processes away while it is open. Safe to use from several threads.
 */
public final class FileDisk implements Disk, AutoCloseable {
  private static final String LOCK_NAME = ".lock";
  private static final SystemErrorNumbers ERRORS = new SystemErrorNumbers();

  /**
   * If a file cannot be created although so many bytes are free, the cause is not the lack of
   * bytes.
   */
  private static final long SPACE_FOR_A_FILE = 1 << 20;

  private static final int USUAL_BLOCK_BYTES = 4_096;

  private final Path root;
  private final FileChannel lockChannel;
  private final FileLock lock;
  private final ReservedFileDescriptors reservedDescriptors;
  private final String bootId = readBootId();
  private volatile int blockBytes;

  private FileDisk(Path root, FileChannel lockChannel, FileLock lock) {
    this.root = root;
    this.reservedDescriptors = new ReservedFileDescriptors(root);
    this.lockChannel = lockChannel;
    this.lock = lock;
  }

  /**
   * Opens and locks {@code folder}, and creates it with mode 700 if necessary.
   *
   * @throws DiskException if it cannot be used, or another process uses it
   */
  public static FileDisk open(Path folder) {
    Path root = folder.toAbsolutePath().normalize();
    try {
      makeDurably(root, ownerOnly(root));
      FileChannel channel =
          FileChannel.open(
              root.resolve(LOCK_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      return new FileDisk(root, channel, lock(root, channel));
    } catch (IOException refused) {
      throw new DiskException(
          "cannot use the data folder %s: %s; choose another with --data, or mend this one"
              .formatted(root, reason(refused, root)),
          refused);
    }
  }

  /** Mode 700, where the file system has modes: the directory holds records and credentials. */
  private static FileAttribute<?>[] ownerOnly(Path folder) {
    return folder.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }

  /** Creates a directory with its parents, durably. The parents do not get the attributes. */
  private static void makeDurably(Path folder, FileAttribute<?>... attributes) throws IOException {
    if (Files.isDirectory(folder)) {
      return;
    }
    Path parent = folder.getParent();
    if (parent != null) {
      makeDurably(parent);
    }
    Files.createDirectories(folder, attributes);
    if (parent != null) {
      try (FileChannel names = FileChannel.open(parent, StandardOpenOption.READ)) {
        names.force(true);
      } catch (AccessDeniedException mayOnlyWriteThere) {
        // No right to read the parent folder: the file system makes the name durable some time
        // later.
      }
    }
  }

  private static FileLock lock(Path root, FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return lock;
      }
    } catch (OverlappingFileLockException heldByThisProcess) {
      channel.close();
      throw inUse(root, heldByThisProcess);
    }
    channel.close();
    throw inUse(root, new IOException("lock is held"));
  }

  private static DiskException inUse(Path root, Exception cause) {
    return new DiskException(
        "data folder "
            + root
            + " is in use by another node; stop that one first, or name another folder with --data",
        cause);
  }

  @Override
  public DiskFile open(String name) {
    Path path = resolve(name);
    try {
      return new OpenFile(
          name,
          path,
          withDescriptor(() ->
              FileChannel.open(
                  path,
                  StandardOpenOption.CREATE,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE)));
    } catch (IOException refused) {
      throw failed("open", path, refused);
    }
  }

  @Override
  public DiskFile openForBlocks(String name) {
    Path path = resolve(name);
    DiskFile file = open(name);
    try {
      return new BlockFile(file, DirectFile.channel(path, StandardOpenOption.WRITE), blockBytes());
    } catch (IOException refused) {
      file.close();
      throw failed("open", path, refused);
    }
  }

  @Override
  public Optional<StoredFile> openStored(String name) {
    Path path = resolve(name);
    try {
      int block = blockBytes();
      return Optional.of(withDescriptor(() -> DirectFile.open(path, block)));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IOException refused) {
      throw failed("open", path, refused);
    }
  }

  /** Block size of the file system. It is read once, because that reads all mounts. */
  private int blockBytes() {
    if (blockBytes == 0) {
      blockBytes = blockBytesOf(root);
    }
    return blockBytes;
  }

  /** Returns the usual size if the file system is not among the mounts, as in a chroot. */
  static int blockBytesOf(Path path) {
    try {
      return (int) Files.getFileStore(path).getBlockSize();
    } catch (IOException | UnsupportedOperationException unknown) {
      return USUAL_BLOCK_BYTES;
    }
  }

  private interface Opening<T> {
    T open() throws IOException;
  }

  /**
   * Opens a file. If there is no free file descriptor, one of the reserved ones is closed first.
   */
  private <T> T withDescriptor(Opening<T> opening) throws IOException {
    while (true) {
      try {
        return opening.open();
      } catch (IOException refused) {
        if (!ERRORS.isOutOfFiles(refused) || !reservedDescriptors.giveOne()) {
          throw refused;
        }
      }
    }
  }

  @Override
  public boolean canOpenFiles() {
    return reservedDescriptors.isWhole();
  }

  @Override
  public boolean exists(String name) {
    Path path = resolve(name);
    try {
      // Other methods report a failure as "does not exist", or are slow for missing files.
      return path.getFileSystem().provider().readAttributesIfExists(path, BasicFileAttributes.class)
          != null;
    } catch (IOException refused) {
      throw failed("look at", path, refused);
    }
  }

  @Override
  public long changeTimeNs(String name) {
    Path path = resolve(name);
    try {
      return ((FileTime) Files.getAttribute(path, "unix:ctime")).to(TimeUnit.NANOSECONDS);
    } catch (IOException refused) {
      throw failed("look at", path, refused);
    }
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // closed below
  public List<String> list(String folder) {
    Path path = resolve(folder);
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> children = withDescriptor(() -> Files.newDirectoryStream(path))) {
      for (Path child : children) {
        String name = child.getFileName().toString();
        if (!(path.equals(root) && name.equals(LOCK_NAME))) {
          names.add(name);
        }
      }
    } catch (NoSuchFileException | NotDirectoryException none) {
      return List.of();
    } catch (IOException refused) {
      throw failed("list", path, refused);
    }
    Collections.sort(names);
    return names;
  }

  @Override
  public void makeFolder(String folder) {
    Path path = resolve(folder);
    try {
      Files.createDirectories(path);
    } catch (IOException refused) {
      throw failed("make folder", path, refused);
    }
  }

  @Override
  public void rename(String from, String to) {
    Path source = resolve(from);
    try {
      Files.move(
          source, resolve(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException refused) {
      throw failed("rename to " + to, source, refused);
    }
  }

  @Override
  public void delete(String name) {
    Path path = resolve(name);
    if (path.equals(root)) {
      throw new DiskException("refused to delete the data folder " + root + " itself");
    }
    delete(path);
  }

  @SuppressWarnings("StreamResourceLeak") // closed below
  private void delete(Path path) {
    try {
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        try (DirectoryStream<Path> children =
            withDescriptor(() -> Files.newDirectoryStream(path))) {
          children.forEach(this::delete);
        }
      }
      Files.deleteIfExists(path);
    } catch (IOException refused) {
      throw failed("delete", path, refused);
    }
  }

  @Override
  public void flushFolder(String folder) {
    Path path = resolve(folder);
    try (FileChannel channel =
        withDescriptor(() -> FileChannel.open(path, StandardOpenOption.READ))) {
      channel.force(true);
    } catch (IOException refused) {
      throw failed("flush folder", path, refused);
    }
  }

  /** The id of the machine's start; that of this process where the system does not tell one. */
  @Override
  public String bootId() {
    return bootId;
  }

  private static String readBootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException notTold) {
      return UUID.randomUUID().toString();
    }
  }

  @Override
  public long usableBytes() {
    return root.toFile().getUsableSpace(); // one system call; a FileStore reads all mounts
  }

  @Override
  public long totalBytes() {
    return root.toFile().getTotalSpace();
  }

  public Path root() {
    return root;
  }

  /** Unlocks the folder for other processes. Open files stay open. */
  @Override
  public void close() {
    try {
      reservedDescriptors.close();
      lock.release();
      lockChannel.close();
    } catch (IOException refused) {
      throw failed("release", root, refused);
    }
  }

  private Path resolve(String name) {
    try {
      Path path = root.resolve(name).normalize();
      if (path.startsWith(root)
          && !Path.of(name).isAbsolute()
          && !path.equals(root.resolve(LOCK_NAME))) {
        return path;
      }
    } catch (InvalidPathException strange) {
      throw new DiskException("no file can have the name " + name, strange);
    }
    throw new DiskException("name " + name + " leads out of the data folder " + root);
  }

  static DiskException failed(String what, Path path, IOException cause) {
    return new DiskException(
        "cannot " + what + " " + path + ": " + reason(cause, path), cause, kind(cause));
  }

  private static DiskException.Kind kind(IOException cause) {
    if (ERRORS.isOutOfFiles(cause)) {
      return DiskException.Kind.OUT_OF_FILES;
    }
    return ERRORS.isNoSpace(cause) || ERRORS.isOverQuota(cause)
        ? DiskException.Kind.FULL
        : DiskException.Kind.FAILURE;
  }

  private static String reason(IOException cause, Path path) {
    String message = String.valueOf(cause.getMessage());
    String kind = cause.getClass().getSimpleName();
    if (cause instanceof AccessDeniedException) {
      return "this user (" + System.getProperty("user.name") + ") has no right to " + message;
    }
    if (cause instanceof FileAlreadyExistsException) {
      return message + " is there and is no folder";
    }
    if (cause instanceof FileSystemException broken && broken.getReason() != null) {
      message = broken.getReason();
      kind = "IOException";
    }
    if (ERRORS.isOutOfFiles(cause)) {
      return message + "; raise the limit of open files (ulimit -n)";
    }
    if (ERRORS.isNoSpace(cause)) {
      return message + "; " + remedy(cause, path.resolveSibling("."));
    }
    if (ERRORS.isOverQuota(cause)) {
      return message
          + "; free some space of this user, or raise its quota, and start the node again";
    }
    return kind.equals("IOException") ? message : kind + " " + message;
  }

  /**
   * The remedy to show to people. A file system may have free bytes and no free inode; then a file
   * could not be created.
   */
  private static String remedy(IOException cause, Path folder) {
    long usable = folder.toFile().getUsableSpace();
    return cause instanceof FileSystemException && usable >= SPACE_FOR_A_FILE
        ? "%d MiB are free, but no inodes for further files (df -i shows them); delete files on this file system, many small ones best, and start the node again"
            .formatted(usable >> 20)
        : "free some space on this file system and start the node again";
  }

  /**
   * A file of this disk. All reads and writes name their position, so that threads do not share a
   * file position.
   */
  private record OpenFile(String name, Path path, FileChannel channel) implements DiskFile {
    @Override
    public long size() {
      try {
        return channel.size();
      } catch (IOException refused) {
        throw failed("ask the size of", path, refused);
      }
    }

    @Override
    public void write(long position, ByteBuffer source) {
      try {
        long at = position;
        while (source.hasRemaining()) {
          at += channel.write(source, at);
        }
      } catch (IOException refused) {
        throw failed("write to", path, refused);
      }
    }

    @Override
    public int read(long position, ByteBuffer target) {
      try {
        int sum = 0;
        while (target.hasRemaining()) {
          int count = channel.read(target, position + sum);
          if (count < 0) {
            break;
          }
          sum += count;
        }
        return sum;
      } catch (IOException refused) {
        DiskException failed = failed("read", path, refused);
        throw ERRORS.isOfDevice(refused)
            ? DiskException.unreadable(name, String.valueOf(failed.getMessage()), refused)
            : failed;
      }
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      try {
        return target instanceof FileSink sink
            ? sink.transferFrom(channel, position, count)
            : channel.transferTo(position, count, target);
      } catch (IOException refused) {
        throw new UncheckedIOException(
            "cannot send " + path + ": " + refused.getMessage(), refused);
      }
    }

    @Override
    public void resize(long size) {
      try {
        long now = channel.size();
        if (size < now) {
          channel.truncate(size);
        } else if (size > now) {
          channel.write(ByteBuffer.allocate(1), size - 1);
        }
      } catch (IOException refused) {
        throw failed("resize", path, refused);
      }
    }

    @Override
    public void flush() {
      try {
        channel.force(false);
      } catch (IOException refused) {
        throw failed("flush", path, refused);
      }
    }

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException refused) {
        throw failed("close", path, refused);
      }
    }
  }
}
