package io.dure.runtime.metadata;

import io.dure.base.Disk;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.runtime.storage.PartitionDirectories;

/** Gives a data directory the metadata that a test needs. */
public final class TestSnapshots {
  private TestSnapshots() {}

  public static void write(Disk disk, ClusterImage image) {
    new MetadataSnapshots(disk, PartitionDirectories.METADATA)
        .write(new MetadataSnapshots.Stored(image.endOffset(), 0), ImageSnapshot.write(image));
  }
}
