package io.dure.backup.store;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class DirectoryBucketTest extends BucketContract {
  @TempDir Path directory;

  @Override
  protected Bucket open(String prefix) {
    return new Stores(BackupSettings.DISABLED).open("file://" + directory + "/" + prefix);
  }
}
