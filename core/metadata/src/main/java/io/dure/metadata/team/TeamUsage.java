package io.dure.metadata.team;

/**
 * What the topics of a team use, as their leaders have measured it.
 *
 * @param partitions the number of partitions that were measured, including those of deleted topics
 * @param storedBytes the sizes of the leaders' logs, each multiplied by its number of replicas
 * @param deletedBytes the part of {@code storedBytes} that is in restorable deleted topics
 * @param bytesInPerSecond an average over about ten seconds, like {@code bytesOutPerSecond}
 */
public record TeamUsage(
    int partitions,
    long storedBytes,
    long deletedBytes,
    long bytesInPerSecond,
    long bytesOutPerSecond) {
  public static final TeamUsage NONE = new TeamUsage(0, 0, 0, 0, 0);

  public TeamUsage plus(TeamUsage other) {
    return new TeamUsage(
        partitions + other.partitions,
        storedBytes + other.storedBytes,
        deletedBytes + other.deletedBytes,
        bytesInPerSecond + other.bytesInPerSecond,
        bytesOutPerSecond + other.bytesOutPerSecond);
  }
}
