package io.dure.base;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The processes that used a data folder, as the folder stores them.
 *
 * @param processes process ids, oldest first
 * @param registeredAt offset in the metadata log of the newest registration among them; -1 if none
 *     was registered
 */
public record DataFolderHistory(List<UUID> processes, long registeredAt) {
  public static final DataFolderHistory NONE = new DataFolderHistory(List.of(), -1);

  public DataFolderHistory {
    processes = List.copyOf(processes);
  }

  /** This history with the process that uses the folder now. */
  public DataFolderHistory and(UUID process) {
    return new DataFolderHistory(
        Stream.concat(processes.stream(), Stream.of(process)).toList(), registeredAt);
  }

  /**
   * Whether a process of this node did not use this folder, so that the folder may lack what it
   * wrote. A process that was registered before the newest one of the folder does not count: it is
   * known from an older image.
   */
  public boolean lack(UUID process, long itsRegistration) {
    return itsRegistration > registeredAt && !processes.contains(process);
  }
}
