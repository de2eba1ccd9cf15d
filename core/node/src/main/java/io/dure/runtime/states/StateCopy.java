package io.dure.runtime.states;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The content of one of the two files of version 2 of {@code replica-states}.
 *
 * @param entries the entries of the snapshot and of the contiguous complete writes that follow it
 * @param sequence the sequence number of the last of these writes, or 0 if there are no writes
 * @param wellFormed whether there is a snapshot and the complete writes are followed only by zeros
 *     and parts of the next write. A power loss leaves a file well-formed
 * @param validSectors all valid sectors, including those after a gap
 */
record StateCopy(
    List<StateEntry> entries, long sequence, boolean wellFormed, List<StateSector> validSectors) {

  static StateCopy parse(ByteBuffer file) {
    List<Optional<StateSector>> sectors =
        IntStream.range(0, file.limit() / StateSector.BYTES)
            .mapToObj(number -> StateSector.decode(file, number))
            .toList();
    int end = 0;
    long sequence = 0;
    while (end < sectors.size() && sectors.get(end).isPresent()) {
      StateSector.Write write = sectors.get(end).get().write();
      if (!follows(write, end, sequence) || !isComplete(write, sectors)) {
        break;
      }
      sequence = write.sequence();
      end += write.sectors();
    }
    boolean wellFormed = end > 0;
    for (int number = end; number < sectors.size(); number++) {
      Optional<StateSector> sector = sectors.get(number);
      wellFormed &=
          sector.isPresent()
              ? follows(sector.get().write(), end, sequence)
              : StateSector.isZero(file, number);
    }
    return new StateCopy(
        entriesOf(valid(sectors.subList(0, end))), sequence, wellFormed, valid(sectors));
  }

  private static boolean follows(StateSector.Write write, int end, long sequence) {
    return write.firstSector() == end && (end == 0 || write.sequence() == sequence + 1);
  }

  private static boolean isComplete(StateSector.Write write, List<Optional<StateSector>> sectors) {
    int end = write.firstSector() + write.sectors();
    return end <= sectors.size()
        && sectors.subList(write.firstSector(), end).stream()
            .allMatch(sector -> sector.filter(it -> it.write().equals(write)).isPresent());
  }

  private static List<StateSector> valid(List<Optional<StateSector>> sectors) {
    return sectors.stream().flatMap(Optional::stream).toList();
  }

  private static List<StateEntry> entriesOf(List<StateSector> sectors) {
    return sectors.stream().flatMap(sector -> sector.entries().stream()).toList();
  }

  /**
   * Returns the sequence number of the newest write with a surviving sector, or 0 if there is no
   * such write.
   */
  long newestSequence() {
    return validSectors.stream().mapToLong(sector -> sector.write().sequence()).max().orElse(0);
  }

  /** Returns all readable entries, with gaps where the file is corrupt. */
  List<StateEntry> readableEntries() {
    return entriesOf(validSectors);
  }
}
