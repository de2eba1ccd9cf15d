package io.dure.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.model.DiskReport;
import java.util.HashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLimitsTest {
  private static final long VOLUME_BYTES = 16_000;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "separate disks, 3, false, 800, 1920",
    "one broker, 1, true, 800, 950",
    "a shared disk, 3, true, 800, 1750",
    "a shared disk with a large reserve, 3, true, 8000, 8950"
  })
  void mirrorsAndRestoresLeaveFreeSpace(
      String name, int brokers, boolean isShared, long reserveBytes, long leftBytes) {
    var reports = new HashMap<NodeId, DiskReport>();
    for (int id = 1; id <= brokers; id++) {
      reports.put(
          new NodeId(id),
          new DiskReport(isShared ? 0 : id, VOLUME_BYTES, VOLUME_BYTES, reserveBytes));
    }

    long room = new DiskLimits(reports, isShared, 80).roomForCopiedRecords(new NodeId(1));

    assertThat(VOLUME_BYTES - room).as(name).isEqualTo(leftBytes);
  }
}
