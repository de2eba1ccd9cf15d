package io.dure.it.backup;

import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketContract;
import io.dure.s3.S3Server;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the S3 store against SeaweedFS. */
class S3BucketIT extends BucketContract {
  private static S3Server server;

  @BeforeAll
  static void startServer(@TempDir Path directory) throws Exception {
    server = S3Backups.start(directory);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  protected Bucket open(String prefix) {
    return S3Backups.open(server, prefix);
  }

  @Test
  void prefixMayContainAnyLetters() {
    roundTrip("백업/é");
  }
}
