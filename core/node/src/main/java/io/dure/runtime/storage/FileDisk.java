package io.dure.runtime.storage;

import static io.dure.runtime.storage.FileErrors.ERRORS;
import static io.dure.runtime.storage.FileErrors.failed;
import static io.dure.runtime.storage.FileErrors.reason;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.StoredFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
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
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A data directory on a real file system. File names cannot escape the directory, and a lock file
 * excludes other processes while it is open. Every operation reaches the directory that was locked,
 * whatever its path names later. Thread-safe.
 */
public final class FileDisk implements Disk, AutoCloseable {
  private static final String LOCK_NAME = ".lock";
  private static final String PROBE_NAME = ".direct-probe";

  private static final int DEFAULT_BLOCK_BYTES = 4_096;

  private final PinnedDirectory directory;
  private final FileNames fileNames;
  private final FileChannel lockChannel;
  private final FileLock lock;
  private final ReservedFileDescriptors reservedDescriptors;
  private final String bootId = VolumeIds.bootId().orElseGet(() -> UUID.randomUUID().toString());
  private final long volumeId;
  private volatile int blockBytes;
  private Optional<Boolean> directWrites = Optional.empty();

  private FileDisk(PinnedDirectory directory, FileChannel lockChannel, FileLock lock)
      throws IOException {
    Path root = directory.access();
    this.directory = directory;
    this.volumeId = VolumeIds.of(root);
    this.fileNames = FileNames.of(root, LOCK_NAME);
    this.reservedDescriptors = new ReservedFileDescriptors(root);
    this.lockChannel = lockChannel;
    this.lock = lock;
  }

  /**
   * Opens and locks {@code directory}, creating it with mode 700 if necessary. Waits for any writes
   * that have outlived an earlier process.
   *
   * @throws DiskException if the directory cannot be used or is in use by another process
   */
  public static FileDisk open(Path directory) {
    Path root = directory.toAbsolutePath().normalize();
    try {
      createDurably(root, ownerOnly(root));
      return lock(PinnedDirectory.open(root));
    } catch (IOException rejected) {
      throw unusable(root, rejected);
    }
  }

  /** Closes the directory if it cannot be locked. */
  private static FileDisk lock(PinnedDirectory directory) throws IOException {
    try {
      Path root = directory.access();
      FileChannel channel =
          FileChannel.open(
              root.resolve(LOCK_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock lock = lock(directory.path(), channel);
      WritesLock.awaitRelease(root);
      return new FileDisk(directory, channel, lock);
    } catch (IOException rejected) {
      DiskException unusable = unusable(directory.path(), rejected);
      directory.close();
      throw unusable;
    } catch (DiskException inUse) {
      directory.close();
      throw inUse;
    }
  }

  private static DiskException unusable(Path root, IOException cause) {
    return new DiskException(
        ("cannot use the data directory %s: %s; fix the problem or choose another directory"
                + " with --data")
            .formatted(root, reason(cause, root)),
        cause);
  }

  /**
   * Returns mode 700 if the file system supports modes, because the directory contains records and
   * credentials.
   */
  private static FileAttribute<?>[] ownerOnly(Path directory) {
    return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }

  /** Durably creates a directory and its parents. The attributes are not applied to the parents. */
  private static void createDurably(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    if (parent != null) {
      createDurably(parent);
    }
    Files.createDirectories(directory, attributes);
    if (parent != null) {
      try (FileChannel names = FileChannel.open(parent, StandardOpenOption.READ)) {
        names.force(true);
      } catch (AccessDeniedException notReadable) {
        // No permission to read the parent directory; the file system makes the entry durable
        // eventually.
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
        "data directory "
            + root
            + " is in use by another broker; stop that broker or choose another directory with"
            + " --data",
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
                  StandardOpenOption.WRITE)),
          this::blockBytes);
    } catch (IOException rejected) {
      throw failed("open", path, rejected);
    }
  }

  @Override
  public Optional<DiskFile> openExisting(String name) {
    Path path = resolve(name);
    try {
      return Optional.of(
          new OpenFile(
              name,
              path,
              withDescriptor(() -> FileChannel.open(path, StandardOpenOption.READ)),
              this::blockBytes));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IOException rejected) {
      throw failed("open", path, rejected);
    }
  }

  /**
   * Probes the file system once, with a file other than the lock file: closing that one would
   * unlock it.
   */
  @Override
  public synchronized OptionalInt directBlockBytes() {
    if (directWrites.isEmpty()) {
      directWrites =
          Optional.of(DirectFile.isWritable(directory.access().resolve(PROBE_NAME), blockBytes()));
    }
    return directWrites.get() ? OptionalInt.of(blockBytes()) : OptionalInt.empty();
  }

  @Override
  public Optional<ByteBuffer> allocateBlocks(int bytes) {
    if (LinuxCalls.IF_SUPPORTED.isPresent()) {
      return LinuxCalls.IF_SUPPORTED.get().mapHugePages(bytes);
    }
    try {
      return Optional.of(Arena.ofAuto().allocate(bytes, blockBytes()).asByteBuffer());
    } catch (OutOfMemoryError aboveDirectMemoryLimit) {
      return Optional.empty();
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
    } catch (IOException rejected) {
      throw failed("open", path, rejected);
    }
  }

  /**
   * Returns the block size of the file system. The value is cached, because reading it scans all
   * mounts.
   */
  private int blockBytes() {
    if (blockBytes == 0) {
      blockBytes = blockBytesOf(directory.access());
    }
    return blockBytes;
  }

  /**
   * Reads the block size. Returns the default size if the file system is not among the mounts, as
   * in a chroot.
   */
  static int blockBytesOf(Path path) {
    try {
      return (int) Files.getFileStore(path).getBlockSize();
    } catch (IOException | UnsupportedOperationException unknown) {
      return DEFAULT_BLOCK_BYTES;
    }
  }

  private interface Opening<T> {
    T open() throws IOException;
  }

  /**
   * Opens a file. If no file descriptor is available, one of the reserved descriptors is closed
   * first.
   */
  private <T> T withDescriptor(Opening<T> opening) throws IOException {
    while (true) {
      try {
        return opening.open();
      } catch (IOException rejected) {
        if (!ERRORS.isOutOfFiles(rejected) || !reservedDescriptors.releaseOne()) {
          throw rejected;
        }
      }
    }
  }

  @Override
  public boolean canOpenFiles() {
    return reservedDescriptors.ensureComplete();
  }

  @Override
  public boolean exists(String name) {
    Path path = resolve(name);
    try {
      // Other methods report a failure as "does not exist", or are slow for missing files.
      return path.getFileSystem().provider().readAttributesIfExists(path, BasicFileAttributes.class)
          != null;
    } catch (IOException rejected) {
      throw failed("read the attributes of", path, rejected);
    }
  }

  @Override
  public long modifiedMs(String name) {
    Path path = resolve(name);
    try {
      return Files.getLastModifiedTime(path).toMillis();
    } catch (IOException rejected) {
      throw failed("read the attributes of", path, rejected);
    }
  }

  @Override
  public void setModifiedMs(String name, long wallMs) {
    Path path = resolve(name);
    try {
      withDescriptor(() -> Files.setLastModifiedTime(path, FileTime.fromMillis(wallMs)));
    } catch (IOException rejected) {
      throw failed("set the attributes of", path, rejected);
    }
  }

  @Override
  public long changeTimeNs(String name) {
    Path path = resolve(name);
    try {
      return ((FileTime) Files.getAttribute(path, "unix:ctime")).to(TimeUnit.NANOSECONDS);
    } catch (IOException rejected) {
      throw failed("read the attributes of", path, rejected);
    }
  }

  @Override
  public long fileId(String name) {
    Path path = resolve(name);
    try {
      FileIdentity identity = FileIdentity.of(path);
      // An inode number alone can be reused by a copy.
      return identity.birthNs().isPresent()
          ? 31 * identity.birthNs().getAsLong() + identity.inode()
          : changeTimeNs(name);
    } catch (IOException rejected) {
      throw failed("read the attributes of", path, rejected);
    }
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // closed below
  public List<String> list(String directory) {
    Path path = resolve(directory);
    boolean isRoot = path.equals(resolve(""));
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> children = withDescriptor(() -> Files.newDirectoryStream(path))) {
      for (Path child : children) {
        String name = child.getFileName().toString();
        if (!isRoot
            || !(name.equals(LOCK_NAME)
                || name.equals(WritesLock.NAME)
                || name.equals(PROBE_NAME)
                || name.equals(FileNames.MARKER))) {
          names.add(fileNames.fromStored(name));
        }
      }
    } catch (NoSuchFileException | NotDirectoryException none) {
      return List.of();
    } catch (IOException rejected) {
      throw failed("list", path, rejected);
    }
    Collections.sort(names);
    return names;
  }

  @Override
  public void createDirectory(String directory) {
    Path path = resolve(directory);
    try {
      Files.createDirectories(path);
    } catch (IOException rejected) {
      throw failed("create directory", path, rejected);
    }
  }

  @Override
  public void rename(String from, String to) {
    Path source = resolve(from);
    try {
      Files.move(
          source, resolve(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException rejected) {
      throw failed("rename to " + to, source, rejected);
    }
  }

  @Override
  public void delete(String name) {
    Path path = resolve(name);
    if (path.equals(resolve(""))) {
      throw new DiskException("cannot delete the data directory " + directory.path() + " itself");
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
    } catch (IOException rejected) {
      throw failed("delete", path, rejected);
    }
  }

  @Override
  public void flushDirectory(String directory) {
    Path path = resolve(directory);
    try (FileChannel channel =
        withDescriptor(() -> FileChannel.open(path, StandardOpenOption.READ))) {
      channel.force(true);
    } catch (IOException rejected) {
      throw failed("flush directory", path, rejected);
    }
  }

  @Override
  public void writeBack() {
    LinuxCalls.IF_SUPPORTED.ifPresent(linux -> linux.syncFileSystem(directory.access()));
  }

  /**
   * Returns the kernel's boot ID, or an ID unique to this process if the system does not provide
   * one.
   */
  @Override
  public String bootId() {
    return bootId;
  }

  @Override
  public long volumeId() {
    return volumeId;
  }

  @Override
  public long usableBytes() {
    // One system call; a FileStore reads all mounts.
    return directory.access().toFile().getUsableSpace();
  }

  @Override
  public long totalBytes() {
    return directory.access().toFile().getTotalSpace();
  }

  /** Returns the locked directory, for the files that are not accessed through this class. */
  public PinnedDirectory directory() {
    return directory;
  }

  /** Returns the directory's absolute path, for messages. */
  public String path() {
    return directory.path().toString();
  }

  /** Releases the lock on the directory. Open files stay open. */
  @Override
  public void close() {
    try {
      reservedDescriptors.close();
      lock.release();
      lockChannel.close();
      directory.close();
    } catch (IOException rejected) {
      throw failed("unlock", directory.path(), rejected);
    }
  }

  /** Returns the path by which this process accesses a file of the data directory. */
  public Path resolve(String name) {
    Path root = directory.access();
    try {
      Path path = root.resolve(fileNames.toStored(name)).normalize();
      if (path.startsWith(root)
          && !Path.of(name).isAbsolute()
          && !path.equals(root.resolve(LOCK_NAME))) {
        return path;
      }
    } catch (InvalidPathException invalid) {
      throw new DiskException("invalid file name: " + name, invalid);
    }
    throw new DiskException("the file name " + name + " is outside the data directory " + path());
  }
}
