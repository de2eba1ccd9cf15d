package io.dure.sim;

/**
 * A change of names in a folder of a {@link SimDisk} that no flush has made durable. All names that
 * it changes are in {@link #folder}.
 */
sealed interface NameChange {
  String folder();

  record Linked(String folder, String name, SimInode inode) implements NameChange {}

  record Unlinked(String folder, String name) implements NameChange {}

  record Renamed(String folder, String from, String to) implements NameChange {}

  record FolderMade(String folder, String name) implements NameChange {}

  record FolderGone(String folder, String name) implements NameChange {}

  /** Returns the same change after the folder {@code from} was renamed to {@code to}. */
  default NameChange moved(String from, String to) {
    return switch (this) {
      case Linked c -> new Linked(moved(c.folder, from, to), moved(c.name, from, to), c.inode);
      case Unlinked c -> new Unlinked(moved(c.folder, from, to), moved(c.name, from, to));
      case Renamed c ->
          new Renamed(moved(c.folder, from, to), moved(c.from, from, to), moved(c.to, from, to));
      case FolderMade c -> new FolderMade(moved(c.folder, from, to), moved(c.name, from, to));
      case FolderGone c -> new FolderGone(moved(c.folder, from, to), moved(c.name, from, to));
    };
  }

  /** Returns {@code name} after {@code from} was renamed to {@code to}. */
  static String moved(String name, String from, String to) {
    return name.equals(from) || name.startsWith(from + "/")
        ? to + name.substring(from.length())
        : name;
  }
}
