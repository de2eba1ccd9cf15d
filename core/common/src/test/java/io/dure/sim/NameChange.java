package io.dure.sim;

/**
 * A change to the entries of a directory of a {@link SimDisk} that has not been flushed. All
 * affected names are in {@link #directory}.
 */
sealed interface NameChange {
  String directory();

  record Linked(String directory, String name, SimInode inode) implements NameChange {}

  record Unlinked(String directory, String name) implements NameChange {}

  record Renamed(String directory, String from, String to) implements NameChange {}

  record DirectoryCreated(String directory, String name) implements NameChange {}

  record DirectoryDeleted(String directory, String name) implements NameChange {}

  /** Returns the same change after the directory {@code from} was renamed to {@code to}. */
  default NameChange moved(String from, String to) {
    return switch (this) {
      case Linked c -> new Linked(moved(c.directory, from, to), moved(c.name, from, to), c.inode);
      case Unlinked c -> new Unlinked(moved(c.directory, from, to), moved(c.name, from, to));
      case Renamed c ->
          new Renamed(moved(c.directory, from, to), moved(c.from, from, to), moved(c.to, from, to));
      case DirectoryCreated c ->
          new DirectoryCreated(moved(c.directory, from, to), moved(c.name, from, to));
      case DirectoryDeleted c ->
          new DirectoryDeleted(moved(c.directory, from, to), moved(c.name, from, to));
    };
  }

  /** Returns {@code name} after {@code from} was renamed to {@code to}. */
  static String moved(String name, String from, String to) {
    return name.equals(from) || name.startsWith(from + "/")
        ? to + name.substring(from.length())
        : name;
  }
}
