package io.dure.runtime.storage;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The content of one of the two files of version 2 of {@code replica-states}.
 *
 * @param entries of the snapshot and of the complete writes that follow it without a gap
 * @param sequence of the last of these writes; 0 if there is none
 * @param wellFormed whether there is a snapshot, and nothing follows the complete writes but zeros
 *     and parts of the next write. A power cut leaves a file well-formed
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

  /** The sequence of the newest write of which any sector is left; 0 if there is none. */
  long newestSequence() {
    return validSectors.stream().mapToLong(sector -> sector.write().sequence()).max().orElse(0);
  }

  /** All entries that can be read, with gaps where the file is damaged. */
  List<StateEntry> readableEntries() {
    return entriesOf(validSectors);
  }
}
