package io.dure.sim;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.Rng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The names of a {@link SimDisk}: the files and directories that a process sees, those that survive
 * a power loss, and the unflushed changes between them. Single-threaded.
 */
final class SimDirectories {
  private TreeMap<String, SimInode> files = new TreeMap<>();
  private TreeSet<String> directories = new TreeSet<>();
  private final TreeMap<String, SimInode> durableFiles = new TreeMap<>();
  private final TreeSet<String> durableDirectories = new TreeSet<>();
  private final List<NameChange> pending = new ArrayList<>();

  SimDirectories() {
    directories.add("");
    durableDirectories.add("");
  }

  /** Copies the names and the files, flushed or not, into {@code fork}, which must be empty. */
  void forkInto(SimDirectories fork) {
    var inodes = new IdentityHashMap<SimInode, SimInode>();
    UnaryOperator<SimInode> forked = inode -> inodes.computeIfAbsent(inode, SimInode::fork);
    files.forEach((name, inode) -> fork.files.put(name, forked.apply(inode)));
    durableFiles.forEach((name, inode) -> fork.durableFiles.put(name, forked.apply(inode)));
    fork.directories.addAll(directories);
    fork.durableDirectories.addAll(durableDirectories);
    for (NameChange change : pending) {
      fork.pending.add(
          change instanceof NameChange.Linked(String directory, String name, SimInode inode)
              ? new NameChange.Linked(directory, name, forked.apply(inode))
              : change);
    }
  }

  // ---- the current names ----

  List<String> files() {
    return List.copyOf(files.keySet());
  }

  Optional<SimInode> find(String name) {
    return Optional.ofNullable(files.get(name));
  }

  SimInode inode(String name) {
    SimInode inode = files.get(name);
    Check.that(inode != null, "no file %s", name);
    return inode;
  }

  boolean isDirectory(String name) {
    return directories.contains(name);
  }

  boolean exists(String name) {
    return files.containsKey(name) || directories.contains(name);
  }

  List<String> list(String directory) {
    var names = new TreeSet<String>();
    String prefix = directory.isEmpty() ? "" : directory + "/";
    for (NavigableSet<String> all : List.of(files.navigableKeySet(), directories)) {
      for (String name : all.tailSet(prefix)) {
        if (!name.startsWith(prefix)) {
          break;
        }
        String rest = name.substring(prefix.length());
        if (!rest.isEmpty() && rest.indexOf('/') < 0) {
          names.add(rest);
        }
      }
    }
    return List.copyOf(names);
  }

  long usedBytes() {
    return files.values().stream().mapToLong(SimInode::size).sum();
  }

  // ---- changes ----

  SimInode createFile(String name) {
    var inode = new SimInode();
    files.put(name, inode);
    pending.add(new NameChange.Linked(directoryOf(name), name, inode));
    return inode;
  }

  void createDirectory(String directory) {
    checkName(directory);
    if (directory.isEmpty() || directories.contains(directory)) {
      return;
    }
    createDirectory(directoryOf(directory));
    directories.add(directory);
    pending.add(new NameChange.DirectoryCreated(directoryOf(directory), directory));
  }

  void rename(String from, String to) {
    checkName(from);
    checkName(to);
    Check.that(directoryOf(from).equals(directoryOf(to)), "rename across directories: %s", from);
    if (directories.contains(from)) {
      renameDirectory(from, to);
      return;
    }
    files.put(to, inode(from));
    files.remove(from);
    pending.add(new NameChange.Renamed(directoryOf(from), from, to));
  }

  private void renameDirectory(String from, String to) {
    Check.that(!exists(to), "%s exists", to);
    move(files, from, to);
    var moved = new TreeSet<String>();
    directories.forEach(f -> moved.add(NameChange.moved(f, from, to)));
    directories = moved;
    for (int i = 0; i < pending.size(); i++) {
      pending.set(i, pending.get(i).moved(from, to));
    }
    pending.add(new NameChange.Renamed(directoryOf(from), from, to));
    // Pending changes within the directory now use its new name, so the rename must be durable.
    makeDurable(pending.removeLast());
  }

  private static void move(Map<String, SimInode> all, String from, String to) {
    for (String name : List.copyOf(all.keySet())) {
      String target = NameChange.moved(name, from, to);
      if (!target.equals(name)) {
        all.put(target, all.remove(name));
      }
    }
  }

  /** Deletes a file or an empty directory. */
  void delete(String name) {
    checkName(name);
    if (directories.contains(name)) {

      directories.remove(name);
      pending.add(new NameChange.DirectoryDeleted(directoryOf(name), name));
    } else if (files.remove(name) != null) {
      pending.add(new NameChange.Unlinked(directoryOf(name), name));
    }
  }

  /** Makes the pending changes of a directory durable. */
  void flush(String directory) {
    if (!directories.contains(directory)) {
      throw new DiskException("no directory " + directory);
    }
    // The pending deletion of an earlier directory with this name must not remove the entries that
    // become durable now.
    for (NameChange change : List.copyOf(pending)) {
      if (change instanceof NameChange.DirectoryDeleted gone && gone.name().equals(directory)) {
        makeDurable(change);
        pending.remove(change);
      }
    }
    for (NameChange change : List.copyOf(pending)) {
      if (change.directory().equals(directory)) {
        makeDurable(change);
        pending.remove(change);
      }
    }
  }

  private void makeDurable(NameChange change) {
    switch (change) {
      case NameChange.Linked c -> durableFiles.put(c.name(), c.inode());
      case NameChange.Unlinked c -> durableFiles.remove(c.name());
      case NameChange.DirectoryCreated c -> durableDirectories.add(c.name());
      case NameChange.DirectoryDeleted c -> {
        durableDirectories.removeIf(f -> f.equals(c.name()) || f.startsWith(c.name() + "/"));
        durableFiles.keySet().removeIf(f -> f.startsWith(c.name() + "/"));
      }
      case NameChange.Renamed c -> {
        if (durableFiles.containsKey(c.from())) {
          durableFiles.put(c.to(), durableFiles.remove(c.from()));
        } else if (durableDirectories.contains(c.from())) {
          move(durableFiles, c.from(), c.to());
          for (String f : List.copyOf(durableDirectories)) {
            durableDirectories.remove(f);
            durableDirectories.add(NameChange.moved(f, c.from(), c.to()));
          }
        }
      }
    }
  }

  // ---- faults ----

  /** Keeps or undoes each pending change at random, and likewise each unflushed sector. */
  void loseUnflushed(Rng rng) {
    for (NameChange change : pending) {
      if (rng.below(2) == 0) {
        makeDurable(change);
      }
    }
    pending.clear();
    files = new TreeMap<>();
    directories = new TreeSet<>(durableDirectories);
    durableFiles.forEach((name, inode) -> {
      if (directories.contains(directoryOf(name))) {
        files.put(name, inode);
      }
    });
    directories.removeIf(directory -> !hasAncestors(directory));
    files.keySet().removeIf(name -> !directories.contains(directoryOf(name)));
    durableFiles.keySet().retainAll(files.keySet());
    durableDirectories.retainAll(directories);
    files.values().stream().distinct().forEach(inode -> inode.losePower(rng));
  }

  /** Durably removes a file, or a directory with its content. */
  void lose(String name) {
    Check.that(
        pending.isEmpty(), "cannot remove %s durably while directory changes are pending", name);
    Predicate<String> lost = each -> each.equals(name) || each.startsWith(name + "/");
    files.keySet().removeIf(lost);
    durableFiles.keySet().removeIf(lost);
    directories.removeIf(lost);
    durableDirectories.removeIf(lost);
  }

  /** Replaces all files and directories with those of the copy. */
  void restore(DiskCopy copy) {
    pending.clear();
    durableFiles.clear();
    copy.files().forEach((name, bytes) -> durableFiles.put(name, new SimInode(bytes)));
    files = new TreeMap<>(durableFiles);
    durableDirectories.clear();
    durableDirectories.addAll(copy.directories());
    directories = new TreeSet<>(durableDirectories);
  }

  // ---- copies ----

  DiskCopy copy() {
    var copied = new TreeMap<String, byte[]>();
    durableFiles.forEach((name, inode) -> {
      if (hasAncestors(directoryOf(name))) {
        ByteBuffer bytes = inode.durable();
        copied.put(name, new byte[bytes.remaining()]);
        bytes.get(copied.get(name));
      }
    });
    var there = new TreeSet<>(durableDirectories);
    there.removeIf(directory -> !hasAncestors(directory));
    return new DiskCopy(copied, there);
  }

  DiskCopy copyWithUnflushed() {
    var copied = new TreeMap<String, byte[]>();
    files.forEach((name, inode) -> copied.put(name, inode.contents()));
    return new DiskCopy(copied, new TreeSet<>(directories));
  }

  NavigableMap<String, ByteBuffer> durableFiles(String directory) {
    var found = new TreeMap<String, ByteBuffer>();
    if (hasAncestors(directory)) {
      String prefix = directory + "/";
      for (var each : durableFiles.tailMap(prefix).entrySet()) {
        if (!each.getKey().startsWith(prefix)) {
          break;
        }
        found.put(each.getKey().substring(prefix.length()), each.getValue().durable());
      }
    }
    return found;
  }

  Optional<ByteBuffer> durableFile(String name) {
    return Optional.ofNullable(durableFiles.get(name))
        .filter(_ -> hasAncestors(directoryOf(name)))
        .map(SimInode::durable);
  }

  private boolean hasAncestors(String directory) {
    for (String f = directory; !f.isEmpty(); f = directoryOf(f)) {
      if (!durableDirectories.contains(f)) {
        return false;
      }
    }
    return true;
  }

  static String directoryOf(String name) {
    int slash = name.lastIndexOf('/');
    return slash < 0 ? "" : name.substring(0, slash);
  }

  static void checkName(String name) {
    Check.that(
        !name.startsWith("/") && !List.of(name.split("/")).contains(".."), "bad name %s", name);
  }
}
