package io.dure.base;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The processes that have used a data directory, as recorded in that directory.
 *
 * @param processes the process IDs, oldest first
 * @param registeredAt the metadata log offset of the newest registration among them, or -1 if none
 *     was registered
 */
public record DataDirectoryHistory(List<UUID> processes, long registeredAt) {
  public static final DataDirectoryHistory NONE = new DataDirectoryHistory(List.of(), -1);

  public DataDirectoryHistory {
    processes = List.copyOf(processes);
  }

  /** Returns this history extended by the process that now uses the directory. */
  public DataDirectoryHistory with(UUID process) {
    return new DataDirectoryHistory(
        Stream.concat(processes.stream(), Stream.of(process)).toList(), registeredAt);
  }

  /**
   * Returns whether a process of this node did not use this directory, in which case the directory
   * may lack its writes. A process that registered before the directory's newest one is ignored,
   * since it is known only from an older image.
   */
  public boolean isMissing(UUID process, long registrationOffset) {
    return registrationOffset > registeredAt && !processes.contains(process);
  }
}
